subdir('v0_1')

# The text of a tracked file on several copies.
document_test = declare_dependency(include_directories: test_inc, dependencies: xxhash,
  link_with: [memory_core, libstrata])
test('test_document', executable('test_document', 'test_document.c', state_world,
    dependencies: [cmocka, document_test]), timeout: 120)
# With these, a file's old runs are left out after a few edits already.
early_pruning = declare_dependency(compile_args: '-DST_PRUNE_PERIOD=2u',
  sources: files('../../../src/engine/eventual/tracked_text_prune.c', '../../../src/engine/eventual/tracked_text_recent.c'))
test('test_document_recent', executable('test_document_recent', 'test_document_recent.c',
    dependencies: [cmocka, document_test, early_pruning]), timeout: 120)
test('document-histories', executable('document_histories', 'document_histories.c', dependencies: document_test),
  timeout: 600, priority: 80)
test('explore-document', executable('explore_document', 'explore_document.c', dependencies: document_test),
  timeout: 600, priority: 80)
# The real merges are no part of the project. Without them, the test is skipped.
test('document-merges', executable('document_merges', 'document_merges.c', dependencies: document_test),
  args: meson.project_source_root() / '../shared/data/merges-md', timeout: 120)
