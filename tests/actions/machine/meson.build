test('unit-text', executable('test_unit_text', 'test_unit_text.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
