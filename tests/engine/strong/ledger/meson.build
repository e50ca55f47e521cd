subdir('etcd')
subdir('git')

test('engines', executable('test_engines', 'test_engines.c', 'order_memory.c', '../../../support/memkv.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash, dependency('threads')],
    link_with: libstrata), timeout: 300, priority: 60)

# The rules for several machines.
test('explore-machines', executable('explore_machines', 'explore_machines.c', 'shared_engine.c',
    include_directories: test_inc, dependencies: [sqlite, xxhash], link_with: [memory_core, libstrata]), timeout: 600)
test('lib-machines', executable('test_machines', 'test_machines.c', 'shared_engine.c',
    dependencies: library_test, link_with: memory_core), timeout: 300)

secret_env = in_memory + {'STRATA_FIND_SECRET': meson.project_source_root() / 'tests/support/find_secret.py'}
test('ledger-rewrite', executable('test_rewrite', 'test_rewrite.c', dependencies: library_test),
  env: secret_env, timeout: 600)
