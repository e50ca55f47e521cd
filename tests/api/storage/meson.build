# With STRATA_LONG=1, test_archive tries more. The argument of `year` is a number of days.
test('lib-archive', executable('test_archive', 'test_archive.c', dependencies: [library_test, jansson],
    link_with: program_archive), env: in_memory, timeout: 600)
test('year', executable('year', 'year.c', dependencies: [library_test, jansson], link_with: program_archive),
  args: '10', env: in_memory, timeout: 600)
# `shared_year 365` works on every day of its year.
shared_year = executable('shared_year', 'shared_year.c', dependencies: library_test, link_args: '-Wl,--wrap=sqlite3_step')
test('shared-year', shared_year, env: in_memory, timeout: 600)
test('shared-year-dropping', shared_year, args: ['keep', '2', '8'], env: in_memory, timeout: 600)

command_tests += {'quarantine-fields': files('quarantine_fields.bats')}
command_tests += {'state-files': files('state_files.py'), 'guards-that-hold': files('guards_that_hold.bats'),
  'sync-and-archive-files': files('sync_and_archive_files.py')}
command_tests += {'drop-versions': files('drop_versions.bats'), 'offline-drops': files('offline_drops.bats')}
command_tests += {'restored-guards': files('restored_guards.bats'), 'file-space': files('file_space.bats')}
tests_in_memory += ['state-files', 'sync-and-archive-files', 'guards-that-hold', 'file-space']

test('lib-backup', executable('test_backup', 'test_backup.c', dependencies: library_test), env: in_memory, timeout: 300)
test('redact-mishaps', executable('test_redact_mishaps', 'test_redact_mishaps.c', dependencies: library_test),
  env: secret_env, timeout: 1200)
command_tests += {'old-local-state': files('old_local_state.bats')}
command_tests += {'drop-uploads': files('drop_uploads.bats')}

# The test finds this beside the program: in tests/api/storage/ of the build directory.
unlisted_files = executable('unlisted_files', 'unlisted_files.c', include_directories: inc, link_with: libstrata)
test('local-state', bats, args: files('local_state.bats'), env: cli_env + in_memory, depends: [programs, unlisted_files],
  timeout: 600)
