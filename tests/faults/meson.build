# Each system call and each allocation fails once. A static program or a sanitizer has its own allocator.
if linking != 'static' and get_option('b_sanitize') == 'none'
  failing_malloc = shared_module('failing_malloc', 'failing_malloc.c')
  test('faults', files('every_call.py'), args: [strata, failing_malloc, 'set'], timeout: 900, priority: 60)
  test('faults-all', files('every_call.py'), args: [strata, failing_malloc], timeout: 3600, priority: 110)
endif

test('valgrind', files('valgrind.sh'), env: cli_env, depends: strata, timeout: 600)
