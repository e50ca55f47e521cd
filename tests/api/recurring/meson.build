# The tests of src/api/recurring/.
command_tests += {'recurring-fields': files('recurring_fields.bats')}
command_tests += {'recurring': files('recurring.bats')}
command_tests += {'recurring-copies': files('recurring_copies.bats')}
