command_tests += {'file-flushes': files('flushes.bats'), 'file-late-saves': files('late.bats')}
command_tests += {'many-files': files('many_files.bats')}
tests_in_memory += 'many-files'
library_tests += {'lib-crashes': files('test_lib_crashes.c')}
library_tests += {'lib-creating': files('test_lib_creating.c')}
