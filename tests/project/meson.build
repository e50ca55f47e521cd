# Rules for the source as a whole.
test('structure', files('structure.py'))
test('handle-guard', files('handle_guard.py'))
test('stages', files('stages.py'))
test('check-all', files('test_check_all.py'), timeout: 120)
command_tests += {'unexpected-exits': files('unexpected_exits.bats')}
test('portable-shell', files('portable_shell.py'))
test('own-names', files('own_names.py'))
test('system-calls', files('system_calls.py'), args: meson.project_build_root(), depends: programs, timeout: 300)
test('purity', files('purity.sh'), args: core, workdir: meson.project_source_root())
if linking != 'static'
  test('exports', files('exports.sh'), args: [installed_libraries[1], files('exports.txt')])
endif

# The tests that live beside their subject.
proof_histories = executable('proof_histories', '../../proof/histories.c', include_directories: test_inc,
  dependencies: xxhash, link_with: memory_core)
proof_file_histories = executable('proof_file_histories', '../../proof/file_histories.c', include_directories: test_inc,
  dependencies: [sqlite, xxhash], link_with: [memory_core, libstrata])
test('proof', files('../../proof/check.sh'), env: {'BUILD': meson.project_build_root()},
  depends: [proof_histories, proof_file_histories], suite: 'proof', timeout: 900)
test('proof-record', files('test_bounded_cases.py'), suite: 'proof', timeout: 300)
test('experiment-replicas', python, args: ['-B', files('../../bench/experiment/test_replicas.py')], env: cli_env,
  depends: strata, timeout: 600)
test('experiment', python, args: ['-B', files('../../bench/experiment/test_tally.py')], env: cli_env, depends: strata,
  timeout: 120)
