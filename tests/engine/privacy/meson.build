test('file-verdict', executable('test_file_verdict', 'test_file_verdict.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
