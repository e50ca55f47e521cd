test('test_lines', executable('test_lines', 'test_lines.c', include_directories: test_inc,
    dependencies: [cmocka, sqlite, xxhash], link_with: libstrata), timeout: 120)
test('task-merge', executable('test_task_merge', 'test_task_merge.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
