test('sessions', files('sessions.py'), env: cli_env, depends: strata, timeout: 300)
test('compat-v3-sessions', bats, args: files('../compat/v3-sessions.bats'), env: cli_env, depends: strata, suite: 'compat')
