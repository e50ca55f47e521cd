test('overview', bats, args: files('overview.bats'), env: cli_env, depends: strata, timeout: 120)

if is_variable('strata_serve')
  both_programs = [strata, strata_serve]
  test('serve', files('node.sh'), args: 'server', env: cli_env, depends: both_programs, timeout: 300)
  test('page', files('node.sh'), args: 'page', env: cli_env, depends: both_programs, timeout: 600,
    suite: 'long', priority: 70)
  test('compat-v3-serve', bats, args: files('../compat/v3-serve.bats'), env: cli_env,
    depends: both_programs, suite: 'compat', timeout: 120)
endif
