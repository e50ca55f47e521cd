command_tests += {'clients-month': files('month.bats')}
command_tests += {'long-indexes': files('long_indexes.bats')}
tests_in_memory += ['clients-month', 'long-indexes']
