library_sources += files('taking_back.c', 'targets.c', 'tasks.c')
