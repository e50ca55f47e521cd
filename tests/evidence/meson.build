# Reservations, the evidence of commands, retries, and stopping a worker's command.
foreach name : ['reservations', 'evidence', 'retry']
  test(name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
test('work', bats, args: files('work.bats'), env: cli_env, depends: [strata, strata_mortal],
  timeout: 300)
test('compat-v3-evidence', bats, args: files('../compat/v3-evidence.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 600)
test('compat-v5-clients', bats, args: files('../compat/v5-clients.bats'), env: cli_env,
  depends: strata, suite: 'compat')
test('notify-answer', executable('test_notify_answer', 'test_notify_answer.c',
    '../../src/serve/notify_answer.c', include_directories: inc, dependencies: jansson))

if is_variable('strata_serve')
  test('notify', bats, args: files('notify.bats'), env: cli_env, depends: [strata, strata_serve],
    timeout: 600)
  test('compat-v3-notify', bats, args: files('../compat/v3-notify.bats'), env: cli_env,
    depends: [strata, strata_serve], suite: 'compat', timeout: 120)
endif
