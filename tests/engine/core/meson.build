state_world = files('../../support/state_world.c')
core_tests += {'test_clock': files('test_clock.c')}
core_tests += {'test_record': files('test_record.c')}
core_tests += {'test_state': files('test_state.c') + state_world}
core_tests += {'test_state_rows': files('test_state_rows.c') + state_world}

test('own-entities', executable('test_own_entities', 'test_own_entities.c', include_directories: test_inc,
    dependencies: [cmocka, xxhash], link_with: memory_core), args: files('../../../docs/internals/format.md'))

test('codec-jansson', executable('test_codec_jansson', 'test_codec_jansson.c',
    include_directories: test_inc, dependencies: jansson, link_with: memory_core), timeout: 300)

# Every small history of facts, and of snapshots.
explorer = files('explore.c', 'explore_check.c', '../../support/spec.c')
test('explore', executable('explore', explorer,
    include_directories: test_inc, dependencies: xxhash, link_with: memory_core), timeout: 600, priority: 90)
test('explore-snapshots', executable('explore_snapshots', 'explore_snapshots.c', 'snapshot_world.c', '../../support/spec.c',
    include_directories: test_inc, link_with: [memory_core, libstrata]), timeout: 600)
