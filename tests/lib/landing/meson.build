# The tests of src/lib/landing/.
command_tests += {'landing-rules': files('landing_rules.bats')}
