# Snapshots and archives. With STRATA_LONG=1, test_archive tries more; the other two take arguments.

test('explore-snapshots', executable('explore_snapshots', 'explore_snapshots.c', 'snapshot_world.c', '../spec.c',
    include_directories: [inc, test_inc], link_with: [memory_core, libstrata]), timeout: 600)
foreach name, program : {'lib-archive': ['test_archive', []], 'year': ['year', ['10']]}
  test(name, executable(program[0], program[0] + '.c',
      include_directories: [inc, test_inc], dependencies: [cmocka, jansson, sqlite, xxhash],
      link_with: [program_archive, lib_world], link_args: ['-Wl,--wrap=st_env_posix']),
    args: program[1], env: in_memory, timeout: 600)
endforeach
test('archive', bats, args: files('archive.bats'), env: cli_env, depends: strata, timeout: 600)
test('compat-v4-archive', bats, args: files('../compat/v4-archive.bats'), env: cli_env, depends: strata,
  suite: 'compat', timeout: 900)
test('defects-archive', files('../defects_archive.sh'), env: defects_env,
  depends: [libstrata, program_archive, memory_core], suite: 'defects', timeout: 900)
test('replay-snapshot', executable('replay_snapshot', '../../fuzz/replay.c', '../../fuzz/fuzz_snapshot.c',
    include_directories: [inc, test_inc], link_with: [memory_core, libstrata]),
  args: files('../../fuzz/corpus/snapshot/each-kind'))
