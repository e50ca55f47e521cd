# Importing the records of other tools.
foreach name : ['trackers', 'plans']
  test('import-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
test('compat-v5-import', bats, args: files('../compat/v5-import.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 300)

corpus = run_command('sh', '-c', 'ls -d ../../fuzz/corpus/import_trackers/*', check: true).stdout()
test('replay-import_trackers', executable('replay_import_trackers', '../../fuzz/replay.c',
    '../../fuzz/fuzz_import_trackers.c', include_directories: inc,
    dependencies: [jansson, sqlite, xxhash], link_with: [program_archive, libstrata]),
  args: files(corpus.strip().split()))
