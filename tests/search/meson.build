# Search, and knowledge graphs.
foreach name : ['search', 'items', 'memory_relations']
  test(name.replace('_', '-'), bats, args: files(name + '.bats'), env: cli_env, depends: strata,
    timeout: 300)
endforeach
test('compat-v5-search', bats, args: files('../compat/v5-search.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 300)

corpus = run_command('sh', '-c', 'ls -d ../../fuzz/corpus/import_items/*', check: true).stdout()
test('replay-import_items', executable('replay_import_items', '../../fuzz/replay.c',
    '../../fuzz/fuzz_import_items.c', include_directories: [inc, test_inc],
    dependencies: [jansson, sqlite, xxhash], link_with: [program_archive, libstrata]),
  args: files(corpus.strip().split()))

test('search-old-rows', executable('test_old_rows', 'test_old_rows.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: lib_world, link_args: ['-Wl,--wrap=st_env_posix']))
