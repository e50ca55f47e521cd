# Commands that protect data do no harm, and report what is true.
foreach name : ['backup', 'redact', 'sync']
  test('safety-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
test('compat-v5-safety', bats, args: files('../compat/v5-safety.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 120)
