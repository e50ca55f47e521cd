# Growth of the commands, counted in work and never in time; snapshots over Git.
strata_counted = executable('strata_counted', 'count_work.c', '../support/suspended.c',
  objects: strata.extract_all_objects(recursive: false),
  include_directories: inc, dependencies: [jansson, sqlite], link_with: libstrata,
  link_args: ['-Wl,--wrap=st_env_posix', '-Wl,--wrap=sqlite3_step', '-Wl,--wrap=st_process_start',
    '-Wl,--wrap=st_clock_ms', '-Wl,--wrap=clock_gettime'])
test('growth-work', bats, args: files('work.bats'), env: in_memory + {'STRATA': strata_counted.full_path()},
  depends: strata_counted, timeout: 600)
many_epochs = executable('many_epochs', 'many_epochs.c', include_directories: inc, link_with: libstrata)
test('growth-epochs', bats, args: files('epochs.bats'), depends: [strata, many_epochs],
  env: cli_env + in_memory + {'MANY_EPOCHS': many_epochs.full_path()}, timeout: 600)
many_copies = executable('many_copies', 'many_copies.c', include_directories: inc, dependencies: xxhash,
  link_with: libstrata)
strata_few_epochs = executable('strata_few_epochs', '../../src/engine/store/log/log_epoch_folding.c',
  objects: strata.extract_all_objects(recursive: false), c_args: ['-DST_EPOCHS_MAX=16', '-DST_RECENT_EPOCHS=4'],
  include_directories: inc, dependencies: [jansson, sqlite, xxhash], link_with: libstrata)
test('growth-folds', bats, args: files('folds.bats'),
  depends: [strata, strata_few_epochs, many_copies, get_variable('strata_serve', [])],
  env: cli_env + in_memory + {'STRATA_FEW_EPOCHS': strata_few_epochs.full_path(), 'MANY_COPIES': many_copies.full_path(),
    'HAS_CLUSTER': has_cluster.to_string()}, timeout: 600)
test('growth-snapshots', bats, args: files('snapshots.bats'), depends: [strata, strata_mortal],
  env: cli_env + in_memory, timeout: 600)
aged = executable('aged', 'aged.c', '../support/suspended.c', include_directories: inc, link_with: libstrata,
  link_args: ['-Wl,--wrap=st_env_posix', '-Wl,--wrap=clock_gettime'])
test('growth-aging', bats, args: files('aging.bats'), depends: [strata, strata_counted, aged],
  env: cli_env + in_memory + {'STRATA': strata_counted.full_path(), 'AGED': aged.full_path()}, timeout: 600)
test('growth-joins', bats, args: files('joins.bats'), depends: [strata_counted, aged],
  env: cli_env + in_memory + {'STRATA': strata_counted.full_path(), 'AGED': aged.full_path()}, timeout: 600)
test('growth-edits', bats, args: files('edits.bats'), depends: [strata_counted, aged],
  env: cli_env + in_memory + {'STRATA': strata_counted.full_path(), 'AGED': aged.full_path()}, timeout: 600)
test('growth-overviews', bats, args: files('overviews.bats'), depends: strata_counted,
  env: cli_env + in_memory + {'STRATA': strata_counted.full_path()}, timeout: 600)
test('growth-plans', bats, args: files('plans.bats'), depends: strata_counted,
  env: cli_env + in_memory + {'STRATA': strata_counted.full_path()}, timeout: 600)
test('growth-rewrites', bats, args: files('rewrites.bats'), depends: strata, env: cli_env + in_memory, timeout: 600)
test('growth-merges', bats, args: files('merges.bats'), depends: strata, env: cli_env + in_memory, timeout: 600)
test('growth-saves', bats, args: files('saves.bats'), depends: strata, env: cli_env + in_memory, timeout: 600)
test('growth-long-files', bats, args: files('long_files.bats'), depends: [strata, strata_counted],
  env: cli_env + in_memory + {'STRATA_COUNTED': strata_counted.full_path()}, timeout: 600)
