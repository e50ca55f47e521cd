subdir('log')
subdir('index')
subdir('archive')
