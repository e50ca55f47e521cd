subdir('log')
subdir('index')
