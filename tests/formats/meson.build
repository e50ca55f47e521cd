# Files as people and their tools save them: imports, merges, and the state directory.
test('saved-forms', files('saved_forms.py'), env: cli_env, depends: strata, timeout: 300)
test('exchange', bats, args: files('exchange.bats'), env: cli_env, depends: strata, timeout: 300)
test('changed-state', bats, args: files('changed_state.bats'), env: cli_env,
  depends: [strata, strata_mortal], timeout: 300)
test('compat-v3-formats', bats, args: files('../compat/v3-formats.bats'), env: cli_env,
  depends: strata, suite: 'compat', timeout: 300)

foreach name : ['text_form', 'segment_draft']
  corpus = run_command('sh', '-c', 'ls -d ../../fuzz/corpus/' + name + '/*', check: true).stdout()
  test('replay-' + name, executable('replay_' + name, '../../fuzz/replay.c',
      '../../fuzz/fuzz_' + name + '.c', include_directories: inc, link_with: libstrata),
    args: files(corpus.strip().split()))
endforeach

test('defects-formats', files('../defects_formats.sh'), env: defects_env,
  depends: [libstrata, program_archive, memory_core], suite: 'defects', timeout: 900)
