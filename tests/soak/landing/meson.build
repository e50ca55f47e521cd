test('soak-landing-checker', python, args: ['-B', files('test_land_checker.py')], timeout: 300)
foreach name, args : {'soak-landing': ['--seed', '9'], 'soak-landing-more': ['--seed', '10', '--rounds', '2']}
  test(name, python, args: ['-B', files('land_soak.py'), strata, args, '--seconds', '0'], timeout: 900, priority: 70)
endforeach
test('landing-replay', bats, args: files('replay.bats'), env: cli_env, depends: strata, timeout: 120)
