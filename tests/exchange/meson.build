# The exchange of records between machines: its letters, and its connections.
test('exchange-letters', executable('test_letters', 'test_letters.c',
    '../../src/store/log/log_append.c', c_args: '-DST_SEGMENT_SIZE=4096',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: lib_world, link_args: '-Wl,--wrap=st_env_posix'),
  workdir: meson.project_source_root(), timeout: 600)
test('replay-letter', executable('replay_letter', '../../fuzz/replay.c', '../../fuzz/fuzz_letter.c',
    include_directories: inc, link_with: libstrata),
  args: files('../../fuzz/corpus/letter/delivery'))

if get_variable('has_peers', false)
  exchange_node = executable('node', 'node.c', peers_sources, exchange_sources,
    include_directories: inc, dependencies: peers_dependencies, link_with: libstrata)
  test('exchange-links', find_program('links.py'), depends: [strata, strata_mortal, exchange_node], timeout: 900,
    env: {'STRATA': strata.full_path(), 'NODE': exchange_node.full_path(), 'STRATA_MORTAL': strata_mortal.full_path(),
      'PYTHONDONTWRITEBYTECODE': '1'})
  test('defects-exchange', find_program('../defects_exchange.sh'), env: defects_env, suite: 'defects',
    depends: [libstrata, memory_core, program_archive], timeout: 900)
endif
