# Redacting secrets, and shrinking the ledger.
foreach name, file : {'redact': 'redact.bats', 'redact-copies': 'copies.bats', 'ledger-shrink': 'shrink.bats'}
  test(name, bats, args: files(file), env: cli_env, depends: [strata, strata_mortal], timeout: 600)
endforeach

foreach name, file : {'ledger-rewrite': 'test_rewrite', 'redact-mishaps': 'test_redact_mishaps'}
  test(name, executable(file, file + '.c', include_directories: [inc, test_inc],
      dependencies: [cmocka, sqlite, xxhash], link_with: lib_world, link_args: '-Wl,--wrap=st_env_posix'),
    env: in_memory + {'STRATA_FIND_SECRET': meson.current_source_dir() / 'find_secret.py'}, timeout: 600)
endforeach

test('redact-etcd', files('../etcd/with_etcd.sh'), args: [bats.full_path(), files('etcd.bats')],
  env: {'STRATA': strata_in_cluster.full_path()}, depends: strata_in_cluster, timeout: 600)

test('replay-redaction', executable('replay_redaction', '../../fuzz/replay.c', '../../fuzz/fuzz_redaction.c',
    include_directories: [inc, test_inc], dependencies: xxhash, link_with: libstrata),
  args: files('../../fuzz/corpus/redaction/records', '../../fuzz/corpus/redaction/rows'))

test('defects-redact', files('../defects_redact.sh'), env: defects_env,
  depends: [libstrata, program_archive, memory_core], suite: 'defects', timeout: 900)
test('compat-v4-redact', bats, args: files('../compat/v4-redact.bats'), env: cli_env, depends: strata,
  suite: 'compat', timeout: 600)

if is_variable('strata_serve') and has_peers
  test('redact-cluster', files('redact_in_cluster.py'), args: strata, depends: strata_serve, timeout: 900,
    env: {'PYTHONPATH': '@0@/tests/soak:@0@/tests/cluster'.format(meson.project_source_root()),
      'PYTHONDONTWRITEBYTECODE': '1'})
endif
