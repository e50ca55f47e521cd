core_tests += {'test_command': files('test_command.c')}
core_tests += {'test_glob': files('test_glob.c')}
core_tests += {'test_lease': files('test_lease.c')}
core_tests += {'test_ledger': files('test_ledger.c')}
core_tests += {'test_turn_rule': files('test_turn_rule.c')}

# Every state of the ledger's rules, and of their Promela models: docs/internals/ledger-checks.md.
ledger_explorer = declare_dependency(include_directories: test_inc, dependencies: xxhash, link_with: memory_core)
test('explore-ledger', executable('explore_ledger', 'explore_ledger.c', dependencies: ledger_explorer),
  timeout: 600, priority: 85)
test('explore-claims', executable('explore_claims', 'explore_claims.c', dependencies: ledger_explorer),
  timeout: 600, priority: 85)
test('explore-budgets', executable('explore_budgets', 'explore_budgets.c', dependencies: ledger_explorer), timeout: 600)
test('ledger-spin', files('ledger_spin.sh'), timeout: 600, priority: 85)
