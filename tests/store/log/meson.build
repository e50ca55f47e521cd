command_tests += {'changed-state': files('changed_state.bats')}
command_tests += {'mishaps': files('mishaps.bats')}
command_tests += {'newer': files('newer.bats')}
library_tests += {'lib-identity': files('test_lib_identity.c')}
library_tests += {'lib-mend': files('test_lib_mend.c')}

# With small segments, so that a log has several.
small_segments = declare_dependency(include_directories: test_inc, dependencies: xxhash, link_with: libstrata,
  compile_args: '-DST_SEGMENT_SIZE=4096')
test('log-sim', executable('test_log_sim', 'test_log_sim.c', 'log_model.c', 'log_cases.c', sim_sources, log_sources,
    dependencies: small_segments), suite: 'long', timeout: 600, priority: 90)
test('kill-log', executable('kill_log', 'kill_log.c', log_sources, dependencies: small_segments),
  suite: 'long', timeout: 300, priority: 80)

# Few epochs are allowed.
test('epochs', executable('test_epochs', 'test_epochs.c', '../../../src/store/log/log_epoch.c',
    dependencies: library_test, c_args: '-DST_EPOCHS_MAX=8'), timeout: 120)
long_tests += ['changed-state', 'mishaps']
