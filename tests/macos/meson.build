# `make check` on macOS: the tests that need no /proc, no name spaces and no linker with --wrap.
# They need the GNU tools that .github/workflows/macos.yml installs.
bats = find_program('bats')
env = environment({'STRATA': strata.full_path(), 'FLEET': fleet.full_path()})

foreach name : ['newer', 'queue', 'tasks', 'release/names', 'release/late_writes', 'compat/v3-release']
  test(name, bats, args: files('..' / name + '.bats'), env: env, depends: strata, timeout: 600)
endforeach
foreach name : ['fleet', 'man']
  test(name, files('..' / name + '.sh'), env: env, depends: [strata, fleet], timeout: 600)
endforeach
