# An existing QUEUE.md as the live queue.
test('adopt', bats, args: files('adopt.bats'), env: cli_env, depends: strata, timeout: 300)
test('adopt-random-edits', files('random_edits.py'), env: cli_env + in_memory, depends: strata, timeout: 300)
test('compat-v5-adopt', bats, args: files('../compat/v5-adopt.bats'), env: cli_env, depends: strata,
  suite: 'compat', timeout: 300)

corpus = run_command('sh', '-c', 'ls -d ../../fuzz/corpus/queue_file/*', check: true).stdout()
test('replay-queue_file', executable('replay_queue_file', '../../fuzz/replay.c',
    '../../fuzz/fuzz_queue_file.c', include_directories: [inc, test_inc],
    dependencies: [sqlite, xxhash], link_with: [memory_core, libstrata]),
  args: files(corpus.strip().split()))
