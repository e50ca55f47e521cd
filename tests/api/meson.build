subdir('facts')
subdir('coordination')
subdir('tasks')
subdir('imports')
subdir('recurring')
subdir('landing')
subdir('files')
subdir('replicas')
subdir('storage')
subdir('cluster')
subdir('grants')

library_tests += {'lib-handles': files('test_lib_handles.c')}
library_tests += {'lib-kill': files('test_lib_kill.c')}
library_tests += {'lib-merge': files('test_lib_merge.c')}
library_tests += {'lib-ownership': files('test_lib_ownership.c')}
library_tests += {'lib-version': files('test_lib_version.c')}
