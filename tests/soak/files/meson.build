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
file_soaks += {'recurring': ['--recurring', '--seed', '1', '--rounds', '3']}
file_soaks += {'recurring-commits': ['--recurring', '--over', 'commits', '--seed', '4', '--rounds', '2']}
# Two replicas set one JSON value in parallel, and one of them then saves twice from an older text.
file_soaks += {'stale-json': ['--seed', '13', '--rounds', '1', '--accidents']}
if host_machine.system() == 'linux' and not get_option('portable')
  file_soaks += {'writers': ['--writers', '--seed', '1', '--rounds', '2']}
  file_soaks += {'rewriters': ['--rewriters', '--seed', '1', '--rounds', '10']}
endif
if has_cluster
  file_soaks += {'cluster': ['--over', 'cluster', '--seed', '8', '--rounds', '2']}
endif

# A seed cannot repeat the timing of a cluster, so each such run is a new search. `make check-all` has that suite.
foreach name, args : file_soaks
  test('soak-files-' + name, python, args: ['-B', files('files_soak.py'), strata, args], env: in_memory,
    depends: programs, suite: name == 'cluster' ? 'simulations' : '', timeout: 900)
endforeach

# Short histories reach the code that reads only a file's recent runs if pruning begins early.
strata_pruning_early = executable('strata_pruning_early', objects: strata.extract_all_objects(recursive: false),
  include_directories: inc, dependencies: [jansson, sqlite, xxhash, early_pruning], link_with: libstrata)
test('soak-files-recent', python, env: in_memory, timeout: 900,
  args: ['-B', files('files_soak.py'), strata_pruning_early, '--seed', '11', '--focus', 'state.json', '--rounds', '6'])

test('archived-saves', python, args: ['-B', files('archived_saves.py'), strata], env: in_memory, timeout: 600)
