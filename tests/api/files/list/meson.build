command_tests += {'restored-links': files('restored_links.bats')}
tests_in_memory += ['restored-links']
library_tests += {'lib-entry-lifetime': files('test_lib_entry_lifetime.c')}
