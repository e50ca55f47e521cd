subdir('cluster')
subdir('agents')
subdir('exchange')

command_tests += {'overview': files('overview.bats')}

test('markdown-tree', executable('test_markdown_tree', 'test_markdown_tree.c', '../../../src/frontends/serve/markdown_tree.c',
    include_directories: inc, dependencies: jansson, link_with: libstrata))

if is_variable('strata_serve')
  test('serve', files('node.sh'), args: 'server', env: cli_env, depends: programs, timeout: 300)
  test('page', files('node.sh'), args: 'page', env: cli_env, depends: programs, timeout: 600, priority: 70)
  test('page-actions', files('node.sh'), args: 'page_actions', env: cli_env, depends: programs, timeout: 600, priority: 70)
  test('page-conflict', files('node.sh'), args: 'page_conflict', env: cli_env, depends: programs, timeout: 300)
  test('page-files', files('node.sh'), args: 'page_files', env: cli_env, depends: programs, timeout: 600, priority: 70)
endif
if is_variable('strata_serve')
  command_tests += {'serve-fields': files('serve_fields.bats')}
endif
