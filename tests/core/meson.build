subdir('ledger')

state_world = files('../support/state_world.c')
core_tests += {'test_base': files('test_base.c')}
core_tests += {'test_clock': files('test_clock.c')}
core_tests += {'test_record': files('test_record.c')}
core_tests += {'test_state': files('test_state.c') + state_world}
core_tests += {'test_state_rows': files('test_state_rows.c') + state_world}

test('own-entities', executable('test_own_entities', 'test_own_entities.c', include_directories: test_inc,
    dependencies: [cmocka, xxhash], link_with: memory_core), args: files('../../docs/internals/format.md'))
test('stage-manual', executable('test_stage_manual', 'test_stage_manual.c',
    include_directories: test_inc, dependencies: [cmocka, xxhash], link_with: memory_core),
  args: files('../../docs/reference/task-states.md'))

test('codec-jansson', executable('test_codec_jansson', 'test_codec_jansson.c',
    include_directories: test_inc, dependencies: jansson, link_with: memory_core), suite: 'long', timeout: 300)

# Every small history of facts, and of snapshots.
explorer = files('explore.c', 'explore_check.c', '../support/spec.c')
test('explore', executable('explore', explorer,
    include_directories: test_inc, dependencies: xxhash, link_with: memory_core),
  suite: 'long', timeout: 600, priority: 90)
test('explore-snapshots', executable('explore_snapshots', 'explore_snapshots.c', 'snapshot_world.c', '../support/spec.c',
    include_directories: test_inc, link_with: [memory_core, libstrata]), suite: 'long', timeout: 600)

# The text of a tracked file on several copies.
document_test = declare_dependency(include_directories: test_inc, dependencies: xxhash,
  link_with: [memory_core, libstrata])
test('test_document', executable('test_document', 'test_document.c', state_world,
    dependencies: [cmocka, document_test]), timeout: 120)
test('document-histories', executable('document_histories', 'document_histories.c', dependencies: document_test),
  suite: 'long', timeout: 600, priority: 80)
test('explore-document', executable('explore_document', 'explore_document.c', dependencies: document_test),
  suite: 'long', timeout: 600, priority: 80)
# The real merges are no part of the project. Without them, the test is skipped.
test('document-merges', executable('document_merges', 'document_merges.c', dependencies: document_test),
  args: meson.project_source_root() / '../shared/data/merges-md', suite: 'long', timeout: 120)

# The times of cron expressions, beside an independent implementation. Without Node, the test is left out.
schedule_times = executable('schedule_times', 'schedule_times.c', include_directories: test_inc, link_with: libstrata)
node = find_program('node', required: false)
if node.found()
  test('schedule-croner', node, args: [files('croner_times.mjs'), schedule_times, meson.project_build_root() / 'croner'],
    suite: 'long', timeout: 300)
endif

subdir('v0_1')
