command_tests += {'own-leases': files('own_leases.bats')}
command_tests += {'at-a-terminal': files('at_a_terminal.py')}
command_tests += {'budget-fields': files('budget_fields.bats')}
command_tests += {'operation-fields': files('operation_fields.bats')}
command_tests += {'reservation-paths': files('reservation_paths.bats')}
command_tests += {'budgets-spend': files('spend.bats')}
command_tests += {'coordinator': files('coordinator.bats')}
command_tests += {'evidence': files('evidence.bats')}
command_tests += {'late-answers': files('late_answers.bats')}
command_tests += {'once-per': files('once_per.bats')}
command_tests += {'once': files('once.bats')}
command_tests += {'private-output': files('private_output.bats')}
command_tests += {'reservations': files('reservations.bats')}
command_tests += {'retry': files('retry.bats')}
command_tests += {'unshare': files('unshare.bats')}

test('kill-once', executable('kill_once', 'kill_once.c', include_directories: test_inc, link_args: '-lutil'),
  env: cli_env, depends: strata, timeout: 300, priority: 60)
