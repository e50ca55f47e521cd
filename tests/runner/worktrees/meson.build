command_tests += {'tree-setup': files('setup.bats')}
command_tests += {'tree-branches': files('branches.bats')}
command_tests += {'tree-uncommitted': files('uncommitted.bats')}
command_tests += {'tree-preparation': files('preparation.bats')}
command_tests += {'tree-confined': files('confined.bats')}
command_tests += {'tree-confined-home': files('confined_home.bats')}
command_tests += {'tree-confined-recipes': files('confined_recipes.bats')}
command_tests += {'tree-dependencies': files('dependencies.bats')}
