command_tests += {'rule-store': files('rule_store.bats')}
command_tests += {'spare-rules': files('spare_rules.bats')}
command_tests += {'folder-owners': files('folder_owners.bats')}
command_tests += {'own-links': files('own_links.bats')}
command_tests += {'skill-removals': files('skill_removals.bats')}
tests_in_memory += ['folder-owners', 'own-links', 'skill-removals']
