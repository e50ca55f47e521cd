command_tests += {'import-options': files('import_options.bats')}
command_tests += {'beads-ready': files('beads_ready.py')}
command_tests += {'exchange': files('exchange.bats')}
command_tests += {'import-trackers': files('trackers.bats')}
command_tests += {'round-trip': files('round_trip.bats')}
command_tests += {'saved-forms': files('saved_forms.py')}
command_tests += {'transfer': files('transfer.bats')}

test('text-cells', bats, args: files('cells.bats'), env: cli_env + in_memory, depends: strata, timeout: 120)
test('import', executable('test_import', 'test_import.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]), timeout: 120)
command_tests += {'own-export': files('own_export.bats')}
command_tests += {'export-all': files('export_all.bats')}
