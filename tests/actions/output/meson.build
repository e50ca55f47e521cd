command_tests += {'report-fields': files('report_fields.bats')}
command_tests += {'brief': files('brief.bats')}
command_tests += {'report': files('report.bats')}
command_tests += {'diagnosis': files('diagnosis.bats')}
command_tests += {'story': files('story.bats')}

test('text-every-field', files('every_field.py'), args: strata, env: in_memory, timeout: 120)
test('report-words', executable('test_report_words', 'test_report_words.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
test('report-property', files('report_property.py'), args: strata, env: in_memory, timeout: 600)
test('file-words', executable('test_file_words', 'test_file_words.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
