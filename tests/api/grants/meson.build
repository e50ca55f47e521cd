command_tests += {'grants': files('grants.bats')}
