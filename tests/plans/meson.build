# Groups, reviews, limits and commits; work that comes back; two whole runs with scripted agents.
foreach name : ['planning', 'handover', 'waiting', 'code', 'runs']
  test('plans-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
test('lib-plans', executable('test_lib_plans', 'test_lib_plans.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: lib_world, link_args: ['-Wl,--wrap=st_env_posix']), timeout: 300)
test('compat-v3-plans', bats, args: files('../compat/v3-plans.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 300)
