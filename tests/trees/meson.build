command_tests += {'tree-setup': files('setup.bats')}
