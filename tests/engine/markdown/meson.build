command_tests += {'markdown-plans': files('plans.bats')}
command_tests += {'markdown-views': files('views.bats')}
command_tests += {'task-lists-holds': files('holds.bats')}
command_tests += {'task-lists-plain_lines': files('plain_lines.bats')}
command_tests += {'task-lists-tools': files('tools.bats')}

test('markdown-reformatted', executable('test_reformatted', 'test_reformatted.c', 'reformat.c', dependencies: library_test),
  timeout: 600)
test('markdown-formatters', files('formatters.sh'), args: meson.project_build_root() / 'formatters',
  env: cli_env, depends: strata, timeout: 600)

command_tests += {'task-lists-structure': files('structure.bats')}
command_tests += {'task-lists-texts': files('texts.bats')}
command_tests += {'task-lists-random': files('random_plans.py')}
test('layout-positions', executable('test_layout_positions', 'test_layout_positions.c', dependencies: library_test))
test('import-paths', executable('test_import_paths', 'test_import_paths.c', dependencies: library_test))
test('outline-union', executable('test_outline_union', 'test_outline_union.c', dependencies: library_test))
