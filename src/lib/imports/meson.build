library_sources += files(
  'task_import.c',
  'task_import_identity.c',
  'task_import_text.c',
)
