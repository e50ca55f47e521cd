# `strata audit`: docs/audit.md.
foreach name : ['files', 'workspace']
  test('audit-' + name, bats, args: files(name + '.bats'), env: cli_env, depends: strata, timeout: 300)
endforeach
test('audit-planted', find_program('python3'), args: ['-B', files('planted.py'), strata], timeout: 600)
test('audit-real-fleet', files('real_fleet.sh'),
  args: [strata, meson.project_source_root() / '../shared/data/issues/gastown.events.jsonl.gz'], timeout: 120)
test('replay-audit', executable('replay_audit', '../../fuzz/replay.c', '../../fuzz/fuzz_audit.c',
    include_directories: [inc, test_inc], dependencies: [jansson, sqlite, xxhash],
    link_with: [program_archive, libstrata]),
  args: files('../../fuzz/corpus/audit/each-kind.jsonl'))
test('defects-audit', files('../defects_audit.sh'), env: defects_env,
  depends: [libstrata, program_archive, memory_core], suite: 'defects', timeout: 900)
test('compat-v4-audit', bats, args: files('../compat/v4-audit.bats'), env: cli_env, depends: strata,
  suite: 'compat', timeout: 120)
