subdir('facts')
subdir('coordination')
subdir('tasks')
subdir('files')
subdir('storage')
subdir('cluster')
subdir('operator')

command_tests += {'version-fields': files('version.bats')}
command_tests += {'known-names': files('known_names.bats')}
command_tests += {'cli': files('cli.bats')}
command_tests += {'trace': files('trace.bats')}
command_tests += {'habits': files('habits.bats')}
command_tests += {'local-locks': files('local_locks.bats')}
command_tests += {'help': files('help.bats')}
command_tests += {'commands': files('commands.bats')}

test('text-amounts', bats, args: files('amounts.bats'), env: cli_env + in_memory, depends: strata, timeout: 120)
test('options', files('options.py'))
test('terminal', files('terminal.py'), env: cli_env + in_memory, depends: strata, timeout: 120)
