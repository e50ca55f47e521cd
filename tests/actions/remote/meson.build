if has_agents
  command_tests += {'remote-commands': files('test_remote_commands.py')}
  command_tests += {'remote-hooks': files('test_remote_hooks.py')}
  command_tests += {'remote-leases': files('test_remote_leases.py')}
  command_tests += {'request-ids': files('test_request_ids.py')}
  command_tests += {'storm-of-jobs': files('test_storm_of_jobs.py')}
  tests_in_memory += ['request-ids', 'remote-commands', 'remote-hooks', 'remote-leases']
endif

test('remote-stage', executable('test_remote_stage', 'test_remote_stage.c', dependencies: [library_test, jansson],
    link_with: [program_archive, libstrata], link_args: '-Wl,--wrap=step_run'))
if has_agents
  command_tests += {'remote-request-forms': files('request_forms.bats')}
endif
