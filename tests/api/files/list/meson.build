command_tests += {'restored-links': files('restored_links.bats')}
tests_in_memory += ['restored-links']
