# Backups and restores.
test('backup', bats, args: files('backup.bats'), env: cli_env, depends: strata, timeout: 300)
test('lib-backup', executable('test_backup', 'test_backup.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: lib_world, link_args: '-Wl,--wrap=st_env_posix'),
  env: in_memory, timeout: 300)
test('compat-v4-backup', bats, args: files('../compat/v4-backup.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 120)
test('defects-backup', find_program('../defects_backup.sh'), env: defects_env, suite: 'defects',
  depends: [libstrata, memory_core, program_archive], timeout: 600)

if get_variable('has_peers', false)
  test('backup-in-cluster', find_program('in_cluster.py'), args: strata, depends: programs,
    env: {'PYTHONDONTWRITEBYTECODE': '1',
      'PYTHONPATH': '@0@/../soak:@0@/../cluster'.format(meson.current_source_dir())},
    timeout: 900)
endif
