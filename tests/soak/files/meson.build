# The simulation of tracked files: docs/internals/checkers.md.
# It kills and shifts clocks through a preloaded library, which a static program ignores.
if linking == 'static'
  subdir_done()
endif

file_soaks = {
  'sync': ['--seed', '1', '--rounds', '3', '--accidents'],
  'watch': ['--watch', '--seed', '6', '--rounds', '2'],
  'commits': ['--over', 'commits', '--seed', '4', '--rounds', '2'],
}
if has_cluster
  file_soaks += {'cluster': ['--over', 'cluster', '--seed', '8', '--rounds', '2']}
endif

# A seed cannot repeat the timing of a cluster, so each such run is a new search. `make check-all` has that suite.
foreach name, args : file_soaks
  test('soak-files-' + name, python, args: ['-B', files('files_soak.py'), strata, args], env: in_memory,
    depends: programs, suite: name == 'cluster' ? 'simulations' : '', timeout: 900)
endforeach

test('archived-saves', python, args: ['-B', files('archived_saves.py'), strata], env: in_memory, timeout: 600)
