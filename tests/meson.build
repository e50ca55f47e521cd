# Each folder names its tests in its own meson.build. Most tests are of one of four kinds, and take one line there:
#
#   command_tests += {'NAME': files('FILE.bats')}   the program from outside: bats, or a script; STRATA is its path
#   compat_tests  += {'NAME': files('FILE.bats')}   the same, in the suite `compat`
#   core_tests    += {'NAME': files('FILE.c')}      cmocka, on the core and a store in memory
#   library_tests += {'NAME': files('FILE.c')}      cmocka, on the library and support/lib_world.h
#
# A random test that is to look for new faults runs under `search`, with `{seed}` among its arguments. It belongs to the
# suite `searches`, and to costly.txt. support/search.py bounds its time, and prints its seeds.
#
# Any other test calls test() itself. `make check` runs those that quick.txt names, and `make check-long` all others
# except those in costly.txt.
command_tests = {}
compat_tests = {}
core_tests = {}
library_tests = {}
tests_in_memory = [] # the names of command tests that flush much, and need no real disk
tests_on_disk = [] # those that need one, even if TMPDIR is in memory

fs = import('fs')
cmocka = dependency('cmocka')
bats = find_program('bats')
python = find_program('python3')
test_inc = [inc, include_directories('.', '../sim', '..')]
has_cluster = get_variable('has_peers', false) # strata-serve with TLS
has_agents = is_variable('agents_sources') # strata-serve with the routes for agents

# --- what the tests share

# For tests that make thousands of files, and need no real disk.
memory_dir = run_command('support/memory_dir.sh', check: false).stdout().strip()
in_memory = memory_dir != '' ? {'TMPDIR': memory_dir} : {}

search = files('support/search.py')
search_timeout = 3600 # for the long form

sim_sources = files('../sim/sim.c', '../sim/sim_env.c', '../sim/sim_file.c', '../sim/sim_proc.c', '../sim/sim_tree.c')
program_archive = static_library('program', objects: strata.extract_all_objects(recursive: false))
# The core, with a store in memory.
memory_core = static_library('memory_core', 'support/memkv.c', include_directories: inc, link_with: core)
# The library on real directories, with a clock and a boot id that a test can set.
lib_world = static_library('lib_world', 'support/lib_world.c', 'support/file_tools.c', include_directories: inc,
  dependencies: [cmocka, sqlite, xxhash], link_with: libstrata)
library_test = declare_dependency(include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash],
  link_with: lib_world, link_args: '-Wl,--wrap=st_env_posix')

# The program, but it dies at a labelled point when it is told to, and its machine can have been suspended.
strata_mortal = executable('strata_mortal', 'support/die_at.c', 'support/suspended.c', 'support/slow_disk.c',
  objects: strata.extract_all_objects(recursive: false),
  include_directories: inc, dependencies: [jansson, sqlite], link_with: libstrata,
  link_args: ['-Wl,--wrap=st_env_posix', '-Wl,--wrap=clock_gettime', '-Wl,--wrap=fdatasync'])

if has_agents
  serve_mortal = executable('serve_mortal', 'support/die_at.c', objects: strata_serve.extract_all_objects(recursive: false),
    include_directories: inc, dependencies: serve_dependencies, link_with: [strata_parts, libstrata],
    link_args: '-Wl,--wrap=st_env_posix')
endif

old_dir = meson.project_build_root() / 'old'
cli_env = {
  'STRATA': strata.full_path(),
  'STRATA_MORTAL': strata_mortal.full_path(),
  'STRATA_OLD_DIR': old_dir,
  'STRATA_PKG_CONFIG_PATH': meson.project_build_root() / 'meson-uninstalled',
  'PYTHONDONTWRITEBYTECODE': '1',
}
if get_option('b_sanitize') != 'none'
  cli_env += {'STRATA_SANITIZE': get_option('b_sanitize')}
endif
cluster_env = {
  'PYTHONPATH': '@0@/soak:@0@/frontends/cli/cluster'.format(meson.current_source_dir()),
  'PYTHONDONTWRITEBYTECODE': '1',
}

# If an agent runs the tests, its client must not name the agents in them.
no_client = ['env']
foreach name : ['CLAUDE_CODE_SESSION_ID', 'CLAUDE_PID', 'CODEX_SESSION_ID', 'CODEX_THREAD_ID', 'GEMINI_CLI', 'OPENCODE_PID',
    'COPILOT_AGENT_SESSION_ID', 'CURSOR_CONVERSATION_ID', 'STRATA_OPENCODE_SESSION', 'STRATA_OPENCLAW_SESSION']
  no_client += ['-u', name]
endforeach
add_test_setup('default', exe_wrapper: no_client, is_default: true, exclude_suites: ['clients'])

# --- the folders that mirror src/

subdir('base')
subdir('engine')
subdir('api')
subdir('actions')
subdir('runner')
subdir('frontends')

# --- the folders that span all of src/

subdir('compat')
subdir('faults')
subdir('fleet')
subdir('growth')
subdir('histories')
subdir('manual')
subdir('modules')
subdir('night')
subdir('outages')
subdir('project')
subdir('projects')
subdir('release')
subdir('soak')
subdir('defects')

# A Mac reads macos/meson.build instead of this file. Its first run also works here, with a stand-in for systemd.
command_tests += {'first-run': files('macos/first_run.sh')}

# --- the four kinds

# The longest start first, so that all processors have work to the end.
longest = ['cli', 'files', 'merge', 'once', 'tasks', 'outcome', 'sync', 'git_records', 'archive', 'backup', 'redact', 'work',
  'land', 'undo', 'plan-command', 'run', 'share', 'grants', 'accidents', 'git-ledger-run', 'git-ledger-ephemeral']

foreach kind : [{'tests': command_tests, 'suite': ''}, {'tests': compat_tests, 'suite': 'compat'}]
  foreach name, command : kind['tests']
    is_bats = fs.name(command[0]).endswith('.bats')
    env = name in tests_in_memory ? cli_env + in_memory : cli_env
    if name in tests_on_disk
      env += {'TMPDIR': '/tmp'}
    endif
    test(name, is_bats ? bats : command[0], args: is_bats ? command : [],
      env: env, depends: [programs, strata_mortal],
      suite: kind['suite'], timeout: 900, priority: name in longest ? 50 : 0)
  endforeach
endforeach

# Reading new or freed memory then gives nonsense. See scripts/test.sh.
perturbed = {'MALLOC_PERTURB_': '165'}

foreach name, sources : core_tests
  test(name, executable(fs.stem(sources[0]), sources, include_directories: test_inc,
      dependencies: [cmocka, xxhash], link_with: memory_core, override_options: lightly_optimized), env: perturbed, timeout: 300)
endforeach

foreach name, sources : library_tests
  test(name, executable(fs.stem(sources[0]), sources, dependencies: library_test, override_options: lightly_optimized),
    env: perturbed, timeout: 600)
endforeach
