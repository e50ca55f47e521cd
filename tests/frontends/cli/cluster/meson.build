# With real etcd and real services. These tests mostly wait.
if not has_cluster
  test('cluster', find_program('sh'), args: ['-c', 'echo "this build lacks GnuTLS, libcurl or strata-serve"; exit 77'])
  subdir_done()
endif

foreach name, file : {'cluster-commands': 'test_commands.py', 'cluster-members': 'test_members.py', 'cut-off': 'test_cut_off.py',
    'cluster-access': 'test_access.py', 'cluster-seats': 'test_seats.py', 'cluster-addresses': 'test_addresses.py',
    'cluster-files': 'test_files.py', 'cluster-grants': 'test_grants.py',
    'cluster-queue': 'test_queue.py', 'cluster-monitoring': 'test_monitoring.py'}
  test(name, files(file), args: strata, env: cluster_env, depends: programs, timeout: 900, priority: 80)
endforeach

test('cluster-setup', files('test_setup.py'), args: strata, env: cluster_env, depends: programs, timeout: 900)
test('cluster-keys', files('test_keys.py'), args: strata, env: cluster_env, depends: programs, timeout: 900, priority: 80)
# The first run builds version 0.4.0.
test('cluster-update', files('test_update.py'), args: strata, env: cluster_env, depends: programs,
  timeout: 1500, priority: 90)
command_tests += {'cluster-fields': files('cluster_fields.bats')}
command_tests += {'cluster-key-fields': files('key_fields.bats')}
