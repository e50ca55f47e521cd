subdir('machine')
subdir('output')
subdir('import_export')
subdir('audit')
subdir('pending')
subdir('remote')

# The tests of this folder find it beside the program: in tests/actions/ of the build directory.
print_table = executable('print_table', 'print_table.c', include_directories: inc,
  dependencies: [jansson, sqlite], link_with: [program_archive, libstrata])

actions_env = cli_env + in_memory
test('refusals', files('refusals.py'), env: actions_env, depends: [strata, print_table], timeout: 300)
test('refusals-more', search, args: [files('refusals.py'), '--seed', '{seed}'], env: actions_env,
  depends: [strata, print_table], suite: 'searches', timeout: search_timeout)
if has_agents
  test('planted-secrets', files('planted_secrets.py'), env: actions_env, depends: [programs, print_table], timeout: 600)
  test('same-stories', files('same_stories.py'), env: actions_env, depends: [programs, print_table], timeout: 600)
  test('interrupted-stories', files('same_stories.py'), args: '--interrupted',
    env: actions_env + {'STRATA_SERVE_MORTAL': serve_mortal.full_path()},
    depends: [programs, print_table, serve_mortal], timeout: 900)
endif
