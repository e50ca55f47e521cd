foreach name : ['cases', 'timeline']
  test('operator-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata,
    timeout: 300)
endforeach
foreach name : ['habits', 'readme', 'top']
  test('operator-' + name, files(name + '.py'), env: cli_env, depends: programs, timeout: 300)
endforeach
test('compat-v3-operator', bats, args: files('../compat/v3-operator.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 300)
