command_tests += {'replica-state-fields': files('state_fields.bats')}
command_tests += {'replica-states': files('states.bats')}
command_tests += {'replica-agreement': files('test_agreement.py')}
command_tests += {'replica-differences': files('differences.bats')}
command_tests += {'leaving': files('leaving.bats')}
command_tests += {'replica-silences': files('silences.bats')}

tests_in_memory += ['replica-silences', 'replica-states', 'replica-agreement', 'replica-differences', 'leaving']
