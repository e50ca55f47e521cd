command_tests += {'own-links': files('own_links.bats')}
command_tests += {'skill-removals': files('skill_removals.bats')}
tests_in_memory += ['own-links', 'skill-removals']
