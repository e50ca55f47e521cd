library_sources += files(
  'task_import.c',
  'task_import_check.c',
  'task_import_identity.c',
  'task_import_known.c',
  'task_import_move.c',
  'task_import_record.c',
  'task_import_repeats.c',
  'task_import_text.c',
)
