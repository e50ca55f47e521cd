service_calls = executable('service_calls', 'service_calls.c', dependencies: library_test)
etcd_engine_env = {'STRATA': strata.full_path(), 'SERVICE_CALLS': service_calls.full_path(), 'PYTHONDONTWRITEBYTECODE': '1'}
test('etcd-engine', files('etcd_engine.py'), env: etcd_engine_env, depends: [strata, service_calls],
  timeout: 900, priority: 70)
test('compat-v4-etcd', files('stored_ledger.py'), env: etcd_engine_env, depends: [strata, service_calls],
  suite: 'compat', timeout: 300)
executable('cluster_load', '../../../../../bench/cluster_load.c', include_directories: inc, link_with: libstrata)
