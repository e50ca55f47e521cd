# Backups and restores.
test('backup', bats, args: files('backup.bats'), env: cli_env, depends: strata, timeout: 300)
test('lib-backup', executable('test_backup', 'test_backup.c', '../lib_world.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: libstrata, link_args: '-Wl,--wrap=st_env_posix'),
  timeout: 300)
