# The etcd engine.
service_calls = executable('service_calls', 'service_calls.c',
  include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
  link_with: lib_world, link_args: '-Wl,--wrap=st_env_posix')
etcd_engine_env = {'STRATA': strata.full_path(), 'SERVICE_CALLS': service_calls.full_path(), 'STRATA_OLD_DIR': old_dir,
  'PYTHONDONTWRITEBYTECODE': '1'}
test('etcd-engine', files('etcd_engine.py'), env: etcd_engine_env, depends: [strata, service_calls], timeout: 900, priority: 70)
test('compat-v4-etcd', files('stored_ledger.py'), env: etcd_engine_env, depends: [strata, service_calls], suite: 'compat',
  timeout: 300)
test('defects-etcd', files('../defects_etcd.sh'), env: defects_env,
  depends: [libstrata, program_archive, memory_core], suite: 'defects', timeout: 900)
corpus = run_command('sh', '-c', 'ls -d ../../fuzz/corpus/etcd_reply/*', check: true).stdout()
test('replay-etcd_reply', executable('replay_etcd_reply', '../../fuzz/replay.c', '../../fuzz/fuzz_etcd_reply.c',
    include_directories: inc, link_with: libstrata), args: files(corpus.strip().split()))
executable('cluster_load', '../../bench/cluster_load.c', include_directories: inc, link_with: libstrata)

# The tests of the ledger once more, with each workspace in a cluster.
strata_in_cluster = executable('strata_in_cluster', 'in_cluster.c',
  objects: strata_mortal.extract_all_objects(recursive: true),
  include_directories: inc, dependencies: [jansson, sqlite], link_with: libstrata,
  link_args: '-Wl,--wrap=strata_init,--wrap=st_env_posix,--wrap=clock_gettime,--wrap=fdatasync')
on_etcd = {}
foreach t : ['claims', 'operations', 'tasks', 'task_ends', 'ledger_timeouts', 'plans']
  folder = t == 'plans' ? '../plans/' : '../'
  on_etcd += {'lib-' + t: executable('test_lib_' + t, folder + 'test_lib_' + t + '.c', 'in_cluster.c',
    'left_out.c', 'as_if_served.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash], link_with: lib_world,
    link_args: ['-Wl,--wrap=st_env_posix,--wrap=strata_init,--wrap=strata_open,--wrap=_cmocka_run_group_tests'] + lib_wraps.get(t, []))}
endforeach
on_etcd += {'lib-budgets': executable('test_budgets', '../budgets/test_budgets.c', 'in_cluster.c', 'left_out.c',
  include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash], link_with: lib_world,
  link_args: '-Wl,--wrap=st_env_posix,--wrap=strata_init,--wrap=st_ledger_run_begin,--wrap=_cmocka_run_group_tests')}
foreach t, arguments : {'once': [], 'tasks': ['-t', '300']}
  on_etcd += {'kill-' + t: [executable('kill_' + t, '../kill_' + t + '.c', 'in_cluster.c', include_directories: inc,
    dependencies: [sqlite, xxhash], link_with: libstrata, link_args: ['-lutil', '-Wl,--wrap=strata_init']), arguments]}
endforeach
foreach t : ['once', 'tasks', 'outcome', 'unshare', 'evidence/reservations', 'evidence/evidence', 'evidence/retry', 'evidence/work',
    'budgets/spend', 'plans/handover', 'plans/runs', 'plans/planning', 'plans/waiting', 'plans/code', 'coordinator']
  on_etcd += {t.split('/')[-1]: files('../' + t + '.bats')}
endforeach
foreach name, command : on_etcd
  quick = name in ['lib-claims', 'lib-operations', 'retry']
  test('etcd-' + name, files('on_etcd.py'), args: [quick ? '--always' : '--on-request', command],
    env: {'STRATA': strata_in_cluster.full_path(), 'STRATA_MORTAL': strata_in_cluster.full_path(), 'STRATA_OLD_DIR': old_dir},
    depends: strata_in_cluster, suite: 'on-etcd', timeout: 900)
endforeach
