service_calls = executable('service_calls', 'service_calls.c', dependencies: library_test)
etcd_engine_env = {'STRATA': strata.full_path(), 'SERVICE_CALLS': service_calls.full_path(), 'STRATA_OLD_DIR': old_dir,
  'PYTHONDONTWRITEBYTECODE': '1'}
test('etcd-engine', files('etcd_engine.py'), env: etcd_engine_env, depends: [strata, service_calls],
  timeout: 900, priority: 70)
test('compat-v4-etcd', files('stored_ledger.py'), env: etcd_engine_env, depends: [strata, service_calls],
  suite: 'compat', timeout: 300)
executable('cluster_load', '../../../../../bench/cluster_load.c', include_directories: inc, link_with: libstrata)

# --- the other tests of the ledger once more, with each workspace in a cluster

strata_in_cluster = executable('strata_in_cluster', 'in_cluster.c',
  objects: strata_mortal.extract_all_objects(recursive: true),
  include_directories: test_inc, dependencies: [jansson, sqlite], link_with: libstrata,
  link_args: '-Wl,--wrap=strata_init,--wrap=st_env_posix,--wrap=clock_gettime,--wrap=fdatasync')

lib_wraps = {
  'task_ends': ['-Wl,--wrap=st_claims_uncopied'],
  'ledger_timeouts': ['-Wl,--wrap=st_ledger_begin,--wrap=st_ledger_peek,--wrap=st_ledger_submit'],
}
on_etcd = {}
foreach t, folder : {'claims': 'tasks', 'tasks': 'tasks', 'task_ends': 'tasks', 'plans': 'tasks',
    'operations': 'coordination', 'ledger_timeouts': 'coordination'}
  on_etcd += {'lib-' + t: executable('test_lib_' + t, f'../../../../api/@folder@/test_lib_@t@.c',
    'in_cluster.c', 'left_out.c', 'as_if_served.c', dependencies: library_test,
    link_args: ['-Wl,--wrap=strata_init,--wrap=strata_open,--wrap=_cmocka_run_group_tests'] + lib_wraps.get(t, []))}
endforeach
on_etcd += {'lib-budgets': executable('test_budgets', '../../../../api/coordination/test_budgets.c', 'in_cluster.c', 'left_out.c',
  dependencies: library_test,
  link_args: '-Wl,--wrap=strata_init,--wrap=st_ledger_run_begin,--wrap=_cmocka_run_group_tests')}

killer_in_cluster = declare_dependency(sources: 'in_cluster.c', include_directories: test_inc,
  dependencies: [sqlite, xxhash], link_with: libstrata, link_args: ['-lutil', '-Wl,--wrap=strata_init'])
on_etcd += {
  'kill-once': executable('kill_once', '../../../../frontends/cli/coordination/kill_once.c', dependencies: killer_in_cluster),
  'kill-tasks': [executable('kill_tasks', '../../../../api/tasks/kill_tasks.c', dependencies: killer_in_cluster), '-t', '300'],
}

foreach t : ['coordination/once', 'coordination/unshare', 'coordination/reservations', 'coordination/evidence', 'coordination/retry', 'coordination/spend',
    'coordination/coordinator', 'tasks/tasks', 'tasks/outcome', 'tasks/handover', 'tasks/runs', 'tasks/planning',
    'tasks/waiting', 'tasks/code']
  on_etcd += {fs.name(t): files(f'../../../../frontends/cli/@t@.bats')}
endforeach
on_etcd += {'work': files('../../../../runner/scheduler/work.bats')}

foreach name, command : on_etcd
  always = name in ['lib-claims', 'lib-operations', 'retry'] # `make check-all` runs the suite
  test('etcd-' + name, files('on_etcd.py'), args: command,
    env: {'STRATA': strata_in_cluster.full_path(), 'STRATA_MORTAL': strata_in_cluster.full_path(), 'STRATA_OLD_DIR': old_dir},
    depends: strata_in_cluster, suite: always ? '' : 'on-etcd', timeout: 900)
endforeach
