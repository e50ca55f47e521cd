command_tests += {'folder-owners': files('folder_owners.bats')}
command_tests += {'restored-links': files('restored_links.bats')}
tests_in_memory += ['folder-owners', 'restored-links']
