command_tests += {'replica-state-fields': files('state_fields.bats')}
command_tests += {'replica-states': files('states.bats')}
command_tests += {'replica-agreement': files('test_agreement.py')}
command_tests += {'replica-differences': files('differences.bats')}
command_tests += {'leaving': files('leaving.bats')}
command_tests += {'replica-silences': files('silences.bats')}
command_tests += {'upgrade': files('upgrade.bats')}
library_tests += {'format-number': files('test_format_number.c')}

tests_in_memory += ['upgrade', 'replica-silences', 'replica-states', 'replica-agreement', 'replica-differences', 'leaving']
