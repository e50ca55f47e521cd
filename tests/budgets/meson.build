# Budgets: the rules, the library under kills, and the commands.
test('explore-budgets', executable('explore_budgets', 'explore_budgets.c',
    include_directories: [inc, test_inc], dependencies: xxhash, link_with: memory_core), timeout: 600)
test('lib-budgets', executable('test_budgets', 'test_budgets.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash], link_with: lib_world,
    link_args: ['-Wl,--wrap=st_env_posix,--wrap=st_ledger_run_begin']), timeout: 300)
foreach name : ['spend', 'work']
  test('budgets-' + name, bats, args: files(name + '.bats'), env: cli_env,
    depends: [strata, get_variable('strata_serve', [])], timeout: 300)
endforeach
test('compat-v4-budgets', bats, args: files('../compat/v4-budgets.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 600)
test('replay-costs', executable('replay_costs', '../../fuzz/replay.c', '../../fuzz/fuzz_costs.c',
    include_directories: inc, dependencies: [jansson, sqlite], link_with: [program_archive, libstrata]),
  args: files('../../fuzz/corpus/costs/events', '../../fuzz/corpus/costs/amount'))
test('defects-budgets', files('../defects_budgets.sh'), env: defects_env,
  depends: [libstrata, memory_core], suite: 'defects', timeout: 900)
