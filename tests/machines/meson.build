# The rules for several machines, on an engine in memory.
test('explore-machines', executable('explore_machines', 'explore_machines.c', 'shared_engine.c',
    include_directories: [inc, test_inc], dependencies: [sqlite, xxhash],
    link_with: [memory_core, libstrata]), timeout: 600)
test('lib-machines', executable('test_machines', 'test_machines.c', 'shared_engine.c', '../lib_world.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: [memory_core, libstrata], link_args: ['-Wl,--wrap=st_env_posix']), timeout: 300)
test('defects-machines', files('../defects_machines.sh'), env: defects_env,
  depends: [libstrata, memory_core], suite: 'defects', timeout: 900)
