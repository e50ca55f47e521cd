command_tests += {'folder-owners': files('folder_owners.bats')}
command_tests += {'own-links': files('own_links.bats')}
command_tests += {'skill-removals': files('skill_removals.bats')}
tests_in_memory += ['folder-owners', 'own-links', 'skill-removals']
