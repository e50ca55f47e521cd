# Whatever stops work reaches a person.
foreach name : ['commands', 'stops', 'work']
  test('pending-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: programs,
    timeout: 300)
endforeach
test('compat-v5-pending', bats, args: files('../compat/v5-pending.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 300)
