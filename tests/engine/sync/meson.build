command_tests += {'sync-unit-options': files('unit_options.bats')}
command_tests += {'renewed-refs': files('renewed_refs.bats')}
command_tests += {'git_records': files('git_records.bats')}
command_tests += {'safety-sync': files('unsent.bats')}
command_tests += {'sync': files('sync.bats')}
command_tests += {'sync-requests': files('requests.bats')}
command_tests += {'sync-service': files('service.bats')}
command_tests += {'sync-setup': files('setup.bats')}
command_tests += {'sync-upkeep': files('upkeep.bats')}
library_tests += {'lib-fetched': files('test_lib_fetched.c')}
library_tests += {'sync-pace': files('test_sync_pace.c')}

tests_in_memory += ['git_records', 'sync', 'sync-requests', 'sync-upkeep']
