library_tests += {'lib-decision': files('test_lib_decision.c')}
library_tests += {'lib-documents': files('test_lib_documents.c')}
library_tests += {'lib-files': files('test_lib_files.c')}
library_tests += {'lib-queue': files('test_lib_queue.c')}
library_tests += {'lib-queue_prose': files('test_lib_queue_prose.c')}
library_tests += {'nearest-text': files('test_nearest_text.c')}
library_tests += {'project-names': files('test_project_names.c')}
library_tests += {'machine-local': files('test_machine_local.c')}
library_tests += {'lib-saves': files('test_lib_saves.c')}
library_tests += {'lib-save_headers': files('test_lib_save_headers.c')}
library_tests += {'lib-stories': files('test_lib_stories.c', 'story.c')}
library_tests += {'lib-kept_entries': files('test_lib_kept_entries.c', 'story.c')}
library_tests += {'lib-folders': files('test_lib_folders.c', 'story.c')}
library_tests += {'lib-removals': files('test_lib_removals.c', 'story.c')}
library_tests += {'lib-taking_back': files('test_lib_taking_back.c', 'story.c')}
library_tests += {'lib-view_merge': files('test_lib_view_merge.c')}
library_tests += {'lib-views': files('test_lib_views.c')}
library_tests += {'lib-holds': files('test_lib_holds.c')}
library_tests += {'lib-whole': files('test_lib_whole.c')}

test('removal-judge', executable('test_removal_judge', 'test_removal_judge.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))
test('file-content', executable('test_file_content', 'test_file_content.c',
    include_directories: test_inc, dependencies: [cmocka, sqlite, xxhash], link_with: libstrata))

# It brings its own polling code, so it also runs in the build for Linux.
test('idle-polling', executable('test_idle_polling', 'test_idle_polling.c', '../../../src/base/os/env_portable_events.c',
    c_args: '-DST_PORTABLE', dependencies: library_test, link_args: ['-Wl,--wrap=poll', '-Wl,--wrap=st_clock_ms']))

subdir('clients')
subdir('git')
subdir('list')
subdir('rules')
subdir('saves')
