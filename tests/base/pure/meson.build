core_tests += {'test_base': files('test_base.c')}
