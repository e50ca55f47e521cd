library_sources += files(
  'task_import.c',
  'task_import_identity.c',
  'task_import_move.c',
  'task_import_repeats.c',
  'task_import_text.c',
)
