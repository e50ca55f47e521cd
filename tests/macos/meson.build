# `make check` on macOS: the tests that need no /proc, no name spaces and no linker with --wrap.
# They need the GNU tools that .github/workflows/macos.yml installs.
bats = find_program('bats')
env = environment({'STRATA': strata.full_path(), 'FLEET': fleet.full_path()})

foreach name : ['newer', 'queue', 'tasks', 'release/names', 'compat/v3-release']
  test(name, bats, args: files('..' / name + '.bats'), env: env, depends: strata, timeout: 600)
endforeach
foreach name : ['fleet', 'man']
  test(name, files('..' / name + '.sh'), env: env, depends: [strata, fleet], timeout: 600)
endforeach
test('kill-log', executable('kill_log', log_sources, '../kill_log.c', c_args: '-DST_SEGMENT_SIZE=4096',
  include_directories: inc, link_with: libstrata), timeout: 900)
test('kill-tasks', executable('kill_tasks', '../kill_tasks.c', include_directories: inc, link_with: libstrata),
  args: ['-t', '2000'], timeout: 900)
