core_tests += {'test_base': files('test_base.c')}
library_tests += {'test_buffer': files('test_buffer.c')}
library_tests += {'test_rfc3339': files('test_rfc3339.c')}
