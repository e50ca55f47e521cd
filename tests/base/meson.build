subdir('pure')
subdir('util')
subdir('os')
subdir('git')
