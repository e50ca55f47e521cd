# The tests of src/api/landing/.
command_tests += {'landing-rules-file': files('rules_file.bats')}
command_tests += {'landing-setup-rules': files('setup_rules.bats')}
command_tests += {'landing-restraint-rules': files('restraint_rules.bats')}
command_tests += {'landing-request-rules': files('request_rules.bats')}
command_tests += {'landing-check-rules': files('check_rules.bats')}
command_tests += {'landing-queue-fields': files('queue_fields.bats')}
command_tests += {'landing-remote-callers': files('remote_callers.bats')}
command_tests += {'landing-rules': files('landing_rules.bats')}
command_tests += {'landing-handing-in': files('handing_in.bats')}
command_tests += {'landing-rule-moves': files('rule_moves.bats')}
