test('exchange-letters', executable('test_letters', 'test_letters.c', '../../../src/engine/store/log/log_append.c',
    dependencies: library_test, c_args: '-DST_SEGMENT_SIZE=4096'),
  workdir: meson.project_source_root(), timeout: 600)
