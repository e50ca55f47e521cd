# The two compatibility promises: README.md.
compat_tests += {'compat-v2': files('v2.bats')}
compat_tests += {'compat-v3-state': files('v3-state.bats')}
compat_tests += {'compat-v4-archive': files('v4-archive.bats')}
compat_tests += {'compat-v4-backup': files('v4-backup.bats')}
compat_tests += {'compat-v4-redact': files('v4-redact.bats')}
compat_tests += {'compat-v6-schedules': files('v6-schedules.bats')}
compat_tests += {'compat-v7-git-ledger': files('v7-git-ledger.bats')}
compat_tests += {'compat-v5-epochs': files('v5-epochs.bats')}
tests_in_memory += ['compat-v5-epochs']
compat_tests += {'compat-v5-keys': files('v5-keys.bats')}
compat_tests += {'compat-v6-import': files('v6-import.bats')}
compat_tests += {'compat-v7-plans': files('v7-plans.bats')}

test('compat-state', files('state.py'), args: ['check', strata], suite: 'compat', timeout: 300)
test('compat-cli', files('cli.py'), args: strata, suite: 'compat', timeout: 300)
test('compat-api', files('check-api.sh'), args: meson.project_build_root(), env: cli_env, depends: libstrata,
  suite: 'compat', timeout: 300)
subdir('frozen')
