command_tests += {'stranded-fields': files('stranded_fields.bats')}
command_tests += {'guarded-tasks': files('guarded_tasks.bats')}
command_tests += {'person-guard': files('person_guard.bats')}
library_tests += {'lib-attempts': files('test_lib_attempts.c')}
library_tests += {'lib-claims': files('test_lib_claims.c')}
library_tests += {'lib-plans': files('test_lib_plans.c')}
library_tests += {'lib-stages': files('test_lib_stages.c')}
library_tests += {'lib-task_fields': files('test_lib_task_fields.c')}
library_tests += {'lib-tasks': files('test_lib_tasks.c')}

test('lib-task_ends', executable('test_lib_task_ends', 'test_lib_task_ends.c', dependencies: library_test,
    link_args: lib_wraps['task_ends']), timeout: 300)
test('tasks-replay', executable('replay_tasks', 'replay_tasks.c',
    include_directories: test_inc, dependencies: [jansson, sqlite, xxhash], link_with: libstrata), timeout: 300)
test('kill-tasks', executable('kill_tasks', 'kill_tasks.c',
    include_directories: test_inc, dependencies: [sqlite, xxhash], link_with: libstrata),
  args: ['-t', '2000'], timeout: 600, priority: 70)
test('explore-tasks', executable('explore_tasks', 'explore_tasks.c', explorer, c_args: '-DEXPLORE_TASKS',
    include_directories: test_inc, dependencies: xxhash, link_with: memory_core), timeout: 600, priority: 90)
test('three-copies', executable('test_three_copies', 'test_three_copies.c', '../../engine/strong/ledger/shared_engine.c',
    c_args: '-DSHARED_ENTRIES_MAX=65536', dependencies: library_test, link_with: memory_core),
  env: in_memory, timeout: 600)
