# The tests of src/clients/.
test('headless', executable('test_headless', 'test_headless.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
test('client-table', executable('test_client_table', 'test_client_table.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
