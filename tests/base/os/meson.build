command_tests += {'disks': files('disks.bats')}
command_tests += {'machines': files('machines.bats')}
command_tests += {'readonly': files('readonly.bats')}
library_tests += {'assertion': files('test_assertion.c')}
library_tests += {'tree_remove': files('test_tree_remove.c')}
library_tests += {'process_groups': files('test_process_groups.c')}
core_tests += {'sim': files('test_sim.c') + sim_sources}

test('substitutes', executable('test_substitutes', 'test_substitutes.c', include_directories: inc, dependencies: cmocka))
if host_machine.system() == 'linux'
  test('process_states', executable('test_process_states', 'test_process_states.c', dependencies: library_test,
      link_args: '-Wl,--wrap=st_file_head'))
endif
