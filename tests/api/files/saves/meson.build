command_tests += {'file-flushes': files('flushes.bats'), 'file-late-saves': files('late.bats')}
library_tests += {'lib-crashes': files('test_lib_crashes.c')}
