# An existing QUEUE.md as the live queue.
test('adopt', bats, args: files('adopt.bats'), env: cli_env, depends: strata, timeout: 300)
test('adopt-random-edits', files('random_edits.py'), env: cli_env + in_memory, depends: strata, timeout: 300)
test('compat-v5-adopt', bats, args: files('../compat/v5-adopt.bats'), env: cli_env, depends: strata,
  suite: 'compat', timeout: 300)
