test('soak-landing-checker', python, args: ['-B', files('test_land_checker.py')], timeout: 300)
test('soak-landing', python, args: ['-B', files('land_soak.py'), strata, '--seed', '9', '--seconds', '0'], timeout: 900, priority: 70)
test('soak-landing-more', search, args: [python.full_path(), '-B', files('land_soak.py'), strata, '--seed', '{seed}', '--seconds', '0'],
  suite: 'searches', timeout: search_timeout)
test('landing-replay', bats, args: files('replay.bats'), env: cli_env, depends: strata, timeout: 120)
