# The rules for several machines.
test('explore-machines', executable('explore_machines', 'explore_machines.c', 'shared_engine.c',
    include_directories: [inc, test_inc], dependencies: [sqlite, xxhash],
    link_with: [memory_core, libstrata]), timeout: 600)
test('lib-machines', executable('test_machines', 'test_machines.c', 'shared_engine.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: [memory_core, lib_world], link_args: ['-Wl,--wrap=st_env_posix']), timeout: 300)
test('defects-machines', files('../defects_machines.sh'), env: defects_env,
  depends: [libstrata, memory_core], suite: 'defects', timeout: 900)
test('late-answers', bats, args: files('late_answers.bats'), env: cli_env,
  depends: [strata, strata_mortal], timeout: 300)
test('compat-v4-machines', bats, args: files('../compat/v4-machines.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 300)
if is_variable('strata_serve') and has_peers
  test('cut-off', files('test_cut_off.py'), args: strata, depends: strata_serve, timeout: 900,
    env: {'PYTHONPATH': '@0@/tests/soak:@0@/tests/cluster'.format(meson.project_source_root()),
      'PYTHONDONTWRITEBYTECODE': '1'})
endif
