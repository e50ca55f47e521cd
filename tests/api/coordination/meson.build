library_tests += {'lib-operations': files('test_lib_operations.c')}

test('lib-budgets', executable('test_budgets', 'test_budgets.c', dependencies: library_test,
    link_args: '-Wl,--wrap=st_ledger_run_begin'), timeout: 300)
test('lib-ledger_timeouts', executable('test_lib_ledger_timeouts', 'test_lib_ledger_timeouts.c',
    dependencies: library_test, link_args: lib_wraps['ledger_timeouts']), timeout: 300)
test('lib-million', executable('test_lib_million', 'test_lib_million.c', dependencies: library_test,
    link_args: '-Wl,--wrap=sqlite3_step'), timeout: 300)
test('lib-unstarted', executable('test_unstarted', 'test_unstarted.c', '../../engine/strong/ledger/shared_engine.c',
    dependencies: library_test, link_with: memory_core), env: in_memory, timeout: 300)
