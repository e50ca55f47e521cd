command_tests += {'record-screen': files('record_screen.bats')}
command_tests += {'storage-fields': files('storage_fields.bats')}
command_tests += {'archive': files('archive.bats')}
command_tests += {'backup': files('backup.bats')}
command_tests += {'ledger-shrink': files('shrink.bats')}
command_tests += {'redact': files('redact.bats')}
command_tests += {'redact-file': files('redact_file.bats')}
command_tests += {'redact-copies': files('redact_copies.bats')}
command_tests += {'safety-backup': files('backup_safety.bats')}
command_tests += {'safety-redact': files('redact_safety.bats')}

# These flush so many files that on a busy disk they take six times as long.
tests_in_memory += ['archive', 'backup', 'ledger-shrink', 'redact', 'redact-copies', 'redact-file', 'safety-redact']

test('redact-etcd', files('../../../engine/strong/ledger/etcd/with_etcd.sh'), args: [bats.full_path(), files('redact_etcd.bats')],
  env: {'STRATA': strata_on['etcd'].full_path()}, depends: strata_on['etcd'], timeout: 600)

if has_cluster
  test('backup-in-cluster', files('backup_in_cluster.py'), args: strata, env: cluster_env, depends: programs,
    timeout: 900)
  test('redact-cluster', files('redact_in_cluster.py'), args: strata, env: cluster_env, depends: programs, timeout: 900)
endif
