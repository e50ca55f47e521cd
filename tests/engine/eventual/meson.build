subdir('v0_1')

# The text of a tracked file on several copies.
document_test = declare_dependency(include_directories: test_inc, dependencies: xxhash,
  link_with: [memory_core, libstrata])
test('test_document', executable('test_document', 'test_document.c', state_world,
    dependencies: [cmocka, document_test]), timeout: 120)
test('document-histories', executable('document_histories', 'document_histories.c', dependencies: document_test),
  timeout: 600, priority: 80)
test('explore-document', executable('explore_document', 'explore_document.c', dependencies: document_test),
  timeout: 600, priority: 80)
# The real merges are no part of the project. Without them, the test is skipped.
test('document-merges', executable('document_merges', 'document_merges.c', dependencies: document_test),
  args: meson.project_source_root() / '../shared/data/merges-md', timeout: 120)
