subdir('pure')
subdir('os')
subdir('git')
