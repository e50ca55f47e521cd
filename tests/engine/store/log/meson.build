command_tests += {'changed-state': files('changed_state.bats')}
command_tests += {'mishaps': files('mishaps.bats')}
command_tests += {'newer': files('newer.bats')}
library_tests += {'lib-identity': files('test_lib_identity.c')}
library_tests += {'lib-mend': files('test_lib_mend.c')}
library_tests += {'redaction': files('test_redaction.c')}

# With small segments, so that a log has several.
small_segments = declare_dependency(include_directories: test_inc, dependencies: xxhash, link_with: libstrata,
  compile_args: '-DST_SEGMENT_SIZE=4096')
small_log = static_library('small_log', log_sources, dependencies: small_segments).extract_all_objects(recursive: false)
test('log-sim', executable('test_log_sim', 'test_log_sim.c', 'log_model.c', 'log_cases.c', sim_sources,
    objects: small_log, dependencies: small_segments), timeout: 600, priority: 90)
test('kill-log', executable('kill_log', 'kill_log.c', objects: small_log, dependencies: small_segments),
  timeout: 300, priority: 80)

# Few epochs are allowed.
low_limit = declare_dependency(dependencies: library_test, compile_args: '-DST_FOLDED_EPOCHS_MAX=8',
  sources: files('../../../../src/engine/store/log/log_epoch.c', '../../../../src/api/epochs.c'))
test('epochs', executable('test_epochs', 'test_epochs.c', dependencies: low_limit), timeout: 120)

# Few epochs are listed, so that folds come early.
few_epochs = declare_dependency(sources: '../../../../src/engine/store/log/log_epoch_folding.c', dependencies: library_test,
  compile_args: ['-DST_EPOCHS_MAX=8', '-DST_RECENT_EPOCHS=2'])
test('folds', executable('test_folds', 'test_folds.c', dependencies: few_epochs), env: in_memory, timeout: 600)
