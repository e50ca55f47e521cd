if has_cluster
  command_tests += {'modules': files('test_modules.py')}
endif
