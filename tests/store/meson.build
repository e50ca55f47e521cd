subdir('system')
subdir('log')
subdir('index')
