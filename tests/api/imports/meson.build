# The tests of src/api/imports/.
command_tests += {'import-plans': files('second_import.bats')}
command_tests += {'import-replicas': files('replicas.bats')}
