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

# --- the other tests of the ledger once more, with each workspace on another engine

# These are the suites on-etcd and on-git.
other_engines = {
  'etcd': {
    'moves_in': declare_dependency(sources: 'etcd/in_cluster.c', link_args: '-Wl,--wrap=strata_init'),
    'served': declare_dependency(sources: 'etcd/as_if_served.c', link_args: '-Wl,--wrap=strata_open'),
  },
  'git': {
    'moves_in': declare_dependency(sources: 'git/on_remote.c', link_args: '-Wl,--wrap=strata_init,--wrap=st_ledger_set_host'),
    'served': [],
  },
}
lib_wraps = {
  'task_ends': ['-Wl,--wrap=st_claims_uncopied'],
  'ledger_timeouts': ['-Wl,--wrap=st_ledger_begin,--wrap=st_ledger_peek,--wrap=st_ledger_submit'],
}
leaves_out = declare_dependency(sources: 'left_out.c', dependencies: library_test,
  link_args: '-Wl,--wrap=_cmocka_run_group_tests')

strata_on = {}
foreach engine, setup : other_engines
  program = executable('strata_on_' + engine, objects: strata_mortal.extract_all_objects(recursive: true),
    include_directories: test_inc, dependencies: [jansson, sqlite, xxhash, setup['moves_in']], link_with: libstrata,
    link_args: '-Wl,--wrap=st_env_posix,--wrap=clock_gettime,--wrap=fdatasync')
  strata_on += {engine: program}

  repeated = {}
  foreach t, folder : {'claims': 'tasks', 'tasks': 'tasks', 'task_ends': 'tasks', 'plans': 'tasks',
      'operations': 'coordination', 'ledger_timeouts': 'coordination'}
    repeated += {'lib-' + t: executable(f'test_lib_@t@_on_@engine@', f'../../../api/@folder@/test_lib_@t@.c',
      dependencies: [leaves_out, setup['moves_in'], setup['served']], link_args: lib_wraps.get(t, []))}
  endforeach
  repeated += {'lib-budgets': executable('test_budgets_on_' + engine, '../../../api/coordination/test_budgets.c',
    dependencies: [leaves_out, setup['moves_in']], link_args: '-Wl,--wrap=st_ledger_run_begin')}

  killer = declare_dependency(include_directories: test_inc, dependencies: [sqlite, xxhash, setup['moves_in']],
    link_with: libstrata, link_args: '-lutil')
  repeated += {
    'kill-once': executable('kill_once_on_' + engine, '../../../frontends/cli/coordination/kill_once.c', dependencies: killer),
    'kill-tasks': [executable('kill_tasks_on_' + engine, '../../../api/tasks/kill_tasks.c', dependencies: killer), '-t', '300'],
  }

  foreach t : ['coordination/once', 'coordination/unshare', 'coordination/reservations', 'coordination/evidence',
      'coordination/retry', 'coordination/spend', 'coordination/coordinator', 'tasks/tasks', 'tasks/outcome',
      'tasks/handover', 'tasks/runs', 'tasks/planning', 'tasks/waiting', 'tasks/code']
    repeated += {fs.name(t): files(f'../../../frontends/cli/@t@.bats')}
  endforeach
  repeated += {'work': files('../../../runner/scheduler/work.bats')}

  foreach name, command : repeated
    test(f'@engine@-@name@', files('on_engine.py'), args: [engine, command],
      env: {'STRATA': program.full_path(), 'STRATA_MORTAL': program.full_path()},
      depends: program, suite: 'on-' + engine, timeout: 900, priority: 40)
  endforeach
endforeach
