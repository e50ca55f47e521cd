subdir('output')
subdir('import_export')
subdir('audit')
subdir('pending')
subdir('machine')
subdir('dispatch')
subdir('facts')
subdir('agents')
subdir('coordination')
subdir('tasks')
subdir('operator')
subdir('remote')

program_sources += files(
  'table.c',
)
