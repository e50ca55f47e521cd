command_tests += {'run': files('run.bats')}
command_tests += {'run-mishaps': files('run_mishaps.bats')}
command_tests += {'run-proposal': files('run_proposal.bats')}
command_tests += {'run-repositories': files('repositories.bats')}
command_tests += {'run-try': files('run_try.bats')}
command_tests += {'run-trees': files('run_trees.bats')}

test('run-night', files('night.py'), args: strata, suite: 'long', timeout: 900)
long_tests += ['run-mishaps']
