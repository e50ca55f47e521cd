# One line per test.
test('markdown-reformatted', executable('test_reformatted', 'test_reformatted.c', 'reformat.c',
    include_directories: [inc, test_inc],
    dependencies: [cmocka, sqlite, xxhash], link_with: lib_world,
    link_args: '-Wl,--wrap=st_env_posix'), timeout: 600)
foreach name : ['views', 'plans']
  test('markdown-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
test('markdown-formatters', files('formatters.sh'), args: meson.project_build_root() / 'formatters',
  env: cli_env, depends: strata, timeout: 600)
test('compat-v3-markdown', bats, args: files('../compat/v3-markdown.bats'), env: cli_env, depends: strata,
  suite: 'compat', timeout: 600)
