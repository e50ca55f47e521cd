command_tests += {'report-fields': files('report_fields.bats')}
command_tests += {'brief': files('brief.bats')}
command_tests += {'report': files('report.bats')}
command_tests += {'diagnosis': files('diagnosis.bats')}
command_tests += {'story': files('story.bats')}

test('text-every-field', files('every_field.py'), args: strata, env: in_memory, timeout: 120)
test('report-words', executable('test_report_words', 'test_report_words.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
test('report-property', search, args: [files('report_property.py'), strata, '{seed}'], env: in_memory,
  suite: 'searches', timeout: search_timeout)
test('file-words', executable('test_file_words', 'test_file_words.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
