# Each system call and each allocation fails once. A static program or a sanitizer has its own allocator.
if linking != 'static' and get_option('b_sanitize') == 'none'
  failing_malloc = shared_module('failing_malloc', 'failing_malloc.c')
  test('faults', files('every_call.py'), args: [strata, failing_malloc, 'set'], timeout: 900, priority: 60)
  test('faults-search', search, args: [files('every_call.py'), '--sample', '{seed}', strata, failing_malloc],
    suite: 'searches', timeout: search_timeout)
endif

command_tests += {'failed-steps': files('failed_steps.bats')}

test('valgrind', files('valgrind.sh'), env: cli_env, depends: strata, timeout: 600)
