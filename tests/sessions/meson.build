test('sessions', files('sessions.py'), env: cli_env, depends: strata, timeout: 300)
test('missing-program', files('missing_program.py'), env: cli_env, depends: strata, timeout: 300)
test('compat-v3-sessions', bats, args: files('../compat/v3-sessions.bats'), env: cli_env, depends: strata, suite: 'compat')
test('replay-shell_naming', executable('replay_shell_naming', '../../fuzz/replay.c', '../../fuzz/fuzz_shell_naming.c',
    '../../src/cli/agents/shell_naming.c', include_directories: inc, link_with: libstrata),
  args: files('../../fuzz/corpus/shell_naming/calls', '../../fuzz/corpus/shell_naming/quotes'))
