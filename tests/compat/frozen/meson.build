# Workspaces that earlier releases wrote with freeze.sh: README.md.
foreach release : ['0.7.0', '0.8.0', '0.9.0', '0.10.0', '0.11.0', '0.12.0']
  test('frozen-' + release, files('test_frozen.py'), args: release, env: cli_env + in_memory, depends: strata_mortal,
    suite: 'compat', timeout: 900)
endforeach
