# On macOS: the tests that need no /proc, no name spaces and no linker with --wrap.
# They need the GNU tools that .github/workflows/macos.yml installs.
# That workflow runs first_run.sh by itself, because it starts real services.
bats = find_program('bats')
env = environment({'STRATA': strata.full_path(), 'FLEET': fleet.full_path()})

foreach name, path : {'newer': 'engine/store/log/newer', 'queue': 'frontends/cli/files/queue', 'tasks': 'frontends/cli/tasks/tasks',
    'release/names': 'release/names', 'release/late_writes': 'frontends/cli/files/late_writes', 'version': 'frontends/cli/version'}
  test(name, bats, args: files(f'../@path@.bats'), env: env, depends: strata, timeout: 600)
endforeach
foreach name, path : {'fleet': 'fleet/fleet', 'man': 'manual/man'}
  test(name, files(f'../@path@.sh'), env: env, depends: [strata, fleet], timeout: 600)
endforeach
