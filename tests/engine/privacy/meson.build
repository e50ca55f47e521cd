test('file-verdict', executable('test_file_verdict', 'test_file_verdict.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('client-homes', executable('test_client_homes', 'test_client_homes.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata),
  args: files('../../../docs/reference/shared-files.md'))
test('project-verdict', executable('test_project_rules', 'test_project_rules.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('work-names', executable('test_work_names', 'test_work_names.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('secret-formats', executable('test_secret_formats', 'test_secret_formats.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
executable('bench_screen', '../../../bench/screen.c', include_directories: inc, dependencies: [sqlite, xxhash],
  link_with: libstrata)
