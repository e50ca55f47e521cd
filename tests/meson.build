# One line per test. Tests that take long come first, so that two cores are used to the end.
# `make check` leaves the suites `long` and `defects` to `make check-long`.
cmocka = dependency('cmocka')
test_inc = include_directories('.', '../sim', '..')
bats = find_program('bats', required: true)

# For tests that make thousands of files, and need no real disk.
memory_dir = run_command('./memory_dir.sh', check: false).stdout().strip()
in_memory = memory_dir != '' ? {'TMPDIR': memory_dir} : {}

state_world = files('state_world.c')
sim_sources = files(
  '../sim/sim.c',
  '../sim/sim_env.c',
  '../sim/sim_file.c',
  '../sim/sim_proc.c',
  '../sim/sim_tree.c',
)
program_archive = static_library('program', objects: strata.extract_all_objects(recursive: false))
# The core, with a store in memory.
memory_core = static_library('memory_core', 'memkv.c', include_directories: inc, link_with: core)
# The library on real directories, with a clock and a boot id that a test can set.
lib_world = static_library('lib_world', 'lib_world.c', 'file_tools.c', include_directories: inc,
  dependencies: [cmocka, sqlite, xxhash], link_with: libstrata)

explore = executable('explore', 'spec.c', 'explore_check.c', 'explore.c',
  include_directories: [inc, test_inc], dependencies: xxhash, link_with: memory_core)
test('explore', explore, suite: 'long', timeout: 600, priority: 90)
test('explore-tasks', executable('explore_tasks',
    'spec.c', 'explore_check.c', 'explore_tasks.c', 'explore.c',
    include_directories: [inc, test_inc], dependencies: xxhash, link_with: memory_core,
    c_args: ['-DEXPLORE_TASKS']), suite: 'long', timeout: 600, priority: 90)

test_log_sim = executable('test_log_sim',
  sim_sources, log_sources, 'log_model.c', 'log_cases.c', 'test_log_sim.c',
  include_directories: [inc, test_inc], dependencies: xxhash, link_with: libstrata,
  c_args: ['-DST_SEGMENT_SIZE=4096'])
test('log-sim', test_log_sim, timeout: 600, priority: 90)

test('kill-log', executable('kill_log', log_sources, 'kill_log.c',
    include_directories: [inc, test_inc], dependencies: xxhash, link_with: libstrata,
    c_args: ['-DST_SEGMENT_SIZE=4096']), timeout: 300, priority: 80)


# Are the tests able to fail? With a sanitizer the archives of this directory cannot be used.
defects_env = environment()
if get_option('b_sanitize') == 'none'
  defects_env.set('BUILD', meson.project_build_root())
endif
foreach name : ['core', 'plans', 'store', 'ledger', 'lib', 'files', 'engines', 'serve', 'cli', 'operator', 'merge', 'sync', 'mcp', 'document']
  test('defects-' + name, files('defects_' + name + '.sh'), env: defects_env,
    depends: [libstrata, program_archive, memory_core], suite: 'defects', timeout: 900, priority: 100)
endforeach

test('proof', files('../proof/check.sh'), env: defects_env, depends: [libstrata, memory_core], suite: 'proof',
  timeout: 300)
test('defects-all', files('defects_all.sh'))

foreach name, extra : {
  'test_base': [],
  'test_document_old': state_world,
  'test_clock': [],
  'test_record': [],
  'test_state': state_world,
  'test_state_rows': state_world,
}
  test(name, executable(name, [name + '.c', extra],
    include_directories: [inc, test_inc], dependencies: cmocka, link_with: memory_core), timeout: 120)
endforeach

test('codec-jansson', executable('test_codec_jansson', 'test_codec_jansson.c',
  include_directories: inc, dependencies: jansson, link_with: memory_core), timeout: 300)

test('sim', executable('test_sim', sim_sources, 'test_sim.c',
  include_directories: [inc, test_inc], dependencies: cmocka, link_with: memory_core), timeout: 120)

test('import', executable('test_import', 'test_import.c',
  include_directories: inc, dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]), timeout: 120)

# The program, but it dies at a labelled point when it is told to, and its machine can have been suspended.
strata_mortal = executable('strata_mortal', 'die_at.c', 'suspended.c', 'slow_disk.c',
  objects: strata.extract_all_objects(recursive: false),
  include_directories: inc, dependencies: [jansson, sqlite], link_with: libstrata,
  link_args: ['-Wl,--wrap=st_env_posix', '-Wl,--wrap=clock_gettime', '-Wl,--wrap=fdatasync'])
old_dir = meson.project_build_root() / 'old'
cli_env = {
  'STRATA': strata.full_path(),
  'STRATA_MORTAL': strata_mortal.full_path(),
  'STRATA_OLD_DIR': old_dir,
  'STRATA_PKG_CONFIG_PATH': meson.project_build_root() / 'meson-uninstalled',
}
if get_option('b_sanitize') != 'none'
  cli_env += {'STRATA_SANITIZE': get_option('b_sanitize')}
endif
foreach name : ['cli', 'files', 'queue', 'transfer', 'readonly']
  test(name, bats, args: files(name + '.bats'), env: cli_env, depends: [strata, strata_mortal],
    timeout: 900)
endforeach
foreach name : ['sync', 'git_records']
  test(name, bats, args: files(name + '.bats'), depends: [strata, strata_mortal], timeout: 900,
    env: cli_env + in_memory)
endforeach
foreach name : ['mishaps', 'machines', 'disks', 'newer']
  test(name, bats, args: files(name + '.bats'), env: cli_env, depends: [strata, strata_mortal],
    timeout: 300)
endforeach
# What earlier releases offered and stored: compat/README.md.
test('compat-state', files('compat/state.py'), args: ['check', strata], suite: 'compat', timeout: 300)
test('compat-cli', files('compat/cli.py'), args: strata, suite: 'compat', timeout: 300)
test('compat-api', files('compat/check-api.sh'), args: meson.project_build_root(), env: cli_env,
  depends: libstrata, suite: 'compat', timeout: 300)
test('compat-beside', files('compat/state.py'), args: ['beside', strata, old_dir], suite: 'compat',
  timeout: 600, priority: 75)
foreach name : ['habits', 'v2', 'v3-names', 'v3-state']
  test('compat-' + name, bats, args: files('compat/' + name + '.bats'), env: cli_env, depends: strata,
    suite: 'compat', timeout: 600)
endforeach
# The successive versions of a real QUEUE.md as direct edits: of the task view, of a generic list.
foreach view : ['queue', 'facts']
  test('versions-' + view, files('queue_versions.py'), args: view, env: cli_env, depends: strata,
    timeout: 300)
endforeach
foreach name : ['hello', 'json', 'man', 'tour']
  test(name, files(name + '.sh'), env: cli_env, depends: [strata, libstrata],
    workdir: meson.project_source_root(), timeout: 300)
endforeach
test('valgrind', files('valgrind.sh'), env: cli_env, depends: strata, suite: 'long', timeout: 300)
test('structure', files('structure.py'))
test('system-calls', files('system_calls.py'), args: meson.project_build_root(), depends: programs,
  timeout: 300)
test('purity', files('purity.sh'), args: core, workdir: meson.project_source_root())

test('fleet', files('fleet.sh'), depends: [fleet, strata], timeout: 600, priority: 70,
  env: environment({'FLEET': fleet.full_path(), 'STRATA': strata.full_path()}))

test('soak', find_program('python3'), timeout: 900, priority: 70,
  args: ['-B', meson.current_source_dir() / 'soak', strata, '--seconds', '60'])

test('demo', files('demo.sh'), depends: [fleet, strata], timeout: 300,
  env: environment({'BUILD': meson.project_build_root()}))

# The library on real directories and processes.
lib_wraps = {'task_ends': ['-Wl,--wrap=st_claims_uncopied'],
  'ledger_timeouts': ['-Wl,--wrap=st_ledger_begin,--wrap=st_ledger_peek,--wrap=st_ledger_submit']}
foreach t : ['write', 'merge', 'index', 'identity', 'mend', 'kill', 'claims', 'operations', 'tasks',
    'ledger_timeouts',
    'task_ends', 'handles', 'views', 'queue', 'files', 'documents', 'view_merge', 'fetched', 'version']
  test('lib-' + t, executable('test_lib_' + t, 'test_lib_' + t + '.c',
      include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
      link_with: lib_world, link_args: ['-Wl,--wrap=st_env_posix'] + lib_wraps.get(t, [])), timeout: 300)
endforeach

# Few epochs are allowed.
test('epochs', executable('test_epochs', 'test_epochs.c', '../src/store/log/log_epoch.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: lib_world, link_args: ['-Wl,--wrap=st_env_posix'], c_args: ['-DST_EPOCHS_MAX=8']),
  timeout: 120)

# Few rows are kept in memory.
test('rows', executable('test_rows', 'test_rows.c', '../src/store/index/index_rows.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: lib_world, link_args: ['-Wl,--wrap=st_env_posix'], c_args: ['-DST_ROWS_KEPT_MAX=40']),
  timeout: 120)

test('lib-million', executable('test_lib_million', 'test_lib_million.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash],
    link_with: lib_world, link_args: ['-Wl,--wrap=st_env_posix', '-Wl,--wrap=sqlite3_step']),
  suite: 'long', timeout: 300)

# Layer 3: the state machine, explored; the Promela model beside it; real processes.
foreach name : ['test_command', 'test_glob', 'test_lease', 'test_ledger']
  test(name, executable(name, name + '.c',
    include_directories: [inc, test_inc], dependencies: cmocka, link_with: memory_core), timeout: 120)
endforeach
test('explore-ledger', executable('explore_ledger', 'explore_ledger.c',
    include_directories: [inc, test_inc], dependencies: xxhash, link_with: memory_core),
  suite: 'long', timeout: 600, priority: 85)
test('explore-claims', executable('explore_claims', 'explore_claims.c',
    include_directories: [inc, test_inc], dependencies: xxhash, link_with: memory_core),
  suite: 'long', timeout: 600, priority: 85)
test('ledger-spin', files('ledger_spin.sh'), suite: 'long', timeout: 600, priority: 85)
test('coordinator', bats, args: files('coordinator.bats'), env: cli_env, depends: strata,
  timeout: 300)
test('unshare', bats, args: files('unshare.bats'), env: cli_env, depends: strata, timeout: 120)
test('once', bats, args: files('once.bats'), env: cli_env, depends: [strata, strata_mortal],
  timeout: 300)
test('kill-once', executable('kill_once', 'kill_once.c',
    include_directories: inc, link_args: '-lutil'), env: cli_env, depends: strata,
  timeout: 300, priority: 60)

# Layer 2: from the outside; real trackers, real processes.
test('commands', bats, args: files('commands.bats'), env: cli_env, depends: strata, timeout: 300)
test('options', files('options.py'))
test('outcome', bats, args: files('outcome.bats'), env: cli_env, depends: strata, timeout: 300)
test('tasks', bats, args: files('tasks.bats'), env: cli_env, depends: strata, timeout: 300)
test('tasks-data', files('tasks_data.sh'), env: cli_env, depends: strata, timeout: 300)
test('tasks-replay', executable('replay_tasks', 'replay_tasks.c',
    include_directories: inc, dependencies: [jansson, sqlite, xxhash], link_with: libstrata),
  timeout: 300)
test('kill-tasks', executable('kill_tasks', 'kill_tasks.c',
    include_directories: inc, dependencies: [sqlite, xxhash], link_with: libstrata),
  args: ['-t', '2000'], timeout: 600, priority: 70)

# The strong layer on two engines.
test('engines', executable('test_engines', 'test_engines.c', 'order_memory.c', 'memkv.c',
    include_directories: [inc, test_inc], dependencies: [cmocka, sqlite, xxhash, dependency('threads')],
    link_with: libstrata), timeout: 300, priority: 60)

# The MCP server: its message layer, a session, and what judges it from outside (npm).
mcp_core_sources = files(
  '../src/output/text.c',
  '../src/mcp/tool_calls.c',
  '../src/mcp/jsonrpc.c',
  '../src/mcp/schema.c',
  '../src/mcp/server.c',
  '../src/mcp/resources.c',
  '../src/output/json.c',
)
test('mcp-session', files('mcp/session.py'), env: cli_env, depends: [strata, strata_mortal], timeout: 300)
mcp_fixture = executable('mcp_fixture', 'mcp/fixture.c', mcp_core_sources, '../src/mcp/stdio.c',
  include_directories: inc, dependencies: jansson, link_with: libstrata, c_args: ['-DMCP_PROGRESS_MS=300'])
judge_env = environment({'STRATA': strata.full_path(), 'FIXTURE': mcp_fixture.full_path()})
test('mcp-judges', files('mcp/judge.sh'), env: judge_env, depends: [strata, mcp_fixture], timeout: 600, priority: 65,
  suite: 'long', args: meson.project_build_root() / 'judges')
# The clients themselves, which are large: `make judges`.
test('mcp-clients', files('mcp/clients.sh'), env: cli_env, depends: strata, timeout: 1800,
  args: meson.project_build_root() / 'clients', suite: 'clients')
# If an agent runs the tests, its client must not name the agents in them.
no_client = ['env']
foreach name : ['CLAUDE_CODE_SESSION_ID', 'CLAUDE_PID', 'CODEX_SESSION_ID', 'CODEX_THREAD_ID', 'GEMINI_CLI', 'OPENCODE_PID',
    'COPILOT_AGENT_SESSION_ID', 'CURSOR_CONVERSATION_ID', 'STRATA_OPENCODE_SESSION', 'STRATA_OPENCLAW_SESSION']
  no_client += ['-u', name]
endforeach
add_test_setup('default', exe_wrapper: no_client, is_default: true, exclude_suites: ['clients'])
test('mcp-agents', bats, args: files('mcp/agents.bats'), env: cli_env, depends: strata, timeout: 300)

# The fuzz targets over their corpus, without a fuzzer.
foreach name : ['record', 'import_csv', 'import_jsonl', 'import_memory', 'import_beads', 'import_queue',
    'edit', 'view', 'mcp', 'merge_jsonl', 'merge_lines']
  corpus = run_command('sh', '-c', 'ls -d ../fuzz/corpus/' + name + '/*', check: true).stdout()
  test('replay-' + name, executable('replay_' + name, '../fuzz/replay.c',
      '../fuzz/fuzz_' + name + '.c',
      include_directories: [inc, test_inc],
      dependencies: [jansson, sqlite, xxhash], link_with: [program_archive, memory_core, libstrata]),
    args: files(corpus.strip().split()))
endforeach

# Files: texts by lines.
test('test_lines', executable('test_lines', 'test_lines.c', include_directories: inc,
  dependencies: [cmocka, sqlite, xxhash], link_with: libstrata), timeout: 120)

# Merging files: the driver under Git, judged independently.
test('merge', bats, args: files('merge.bats'), env: cli_env, depends: strata, timeout: 300)

# The text of a tracked file on several copies.
test('document-histories', executable('document_histories', 'document_histories.c',
    include_directories: inc, dependencies: xxhash, link_with: [memory_core, libstrata]),
  suite: 'long', timeout: 600, priority: 80)
test('explore-document', executable('explore_document', 'explore_document.c',
    include_directories: inc, dependencies: xxhash, link_with: [memory_core, libstrata]),
  suite: 'long', timeout: 600, priority: 80)
test('commits', files('commits.py'), env: cli_env, depends: strata, suite: 'long', timeout: 300)
# Real merges, where they are: they are no part of the project.
test('document-merges', executable('document_merges', 'document_merges.c',
    include_directories: inc, dependencies: xxhash, link_with: [memory_core, libstrata]),
  args: meson.project_source_root() / '../shared/data/merges-md', timeout: 120)
test('test_document', executable('test_document', 'test_document.c', state_world,
    include_directories: [inc, test_inc], dependencies: [cmocka, xxhash],
    link_with: [memory_core, libstrata]), timeout: 120)

test('experiment', find_program('python3'), args: ['-B', files('../bench/experiment/test_tally.py')], env: cli_env,
  depends: strata, timeout: 120)

subdir('sessions')
subdir('plans')
subdir('evidence')
subdir('operator')
subdir('markdown')
subdir('formats')
subdir('serve')
subdir('machines')
subdir('etcd')
subdir('cluster')
subdir('exchange')
subdir('histories')
subdir('outages')
subdir('budgets')
subdir('archive')
subdir('redact')
subdir('backup')
subdir('growth')
subdir('audit')
subdir('faults')
subdir('release')
subdir('import')
subdir('task_lists')
subdir('search')
subdir('safety')
subdir('pending')
subdir('text')
subdir('manual')
subdir('adopt')
