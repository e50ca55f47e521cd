# The tests of src/api/landing/.
command_tests += {'landing-rules': files('landing_rules.bats')}
command_tests += {'landing-handing-in': files('handing_in.bats')}
command_tests += {'landing-rule-moves': files('rule_moves.bats')}
