# The tests of src/lib/imports/.
command_tests += {'import-plans': files('second_import.bats')}
