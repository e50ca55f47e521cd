# The tests of src/lib/recurring/.
command_tests += {'recurring': files('recurring.bats')}
command_tests += {'recurring-copies': files('recurring_copies.bats')}
long_tests += ['recurring-copies']
