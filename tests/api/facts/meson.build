library_tests += {'lib-write': files('test_lib_write.c')}

test('growth-as-of', executable('test_as_of', 'test_as_of.c', dependencies: library_test,
    link_args: '-Wl,--wrap=sqlite3_step'), env: in_memory, timeout: 300)
