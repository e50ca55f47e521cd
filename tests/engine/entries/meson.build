test('text-merge', executable('test_text_merge', 'test_text_merge.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('readers', executable('test_readers', 'test_readers.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('open-conflicts', executable('test_conflicts', 'test_conflicts.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('text-ends', executable('test_text_ends', 'test_text_ends.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('without-changes', executable('test_without_changes', 'test_without_changes.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
