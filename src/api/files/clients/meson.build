library_sources += files(
  'folder_signs.c',
  'hermes_limits.c',
  'long_indexes.c',
  'openclaw_marks.c',
  'own_memory.c',
  'own_memory_prompt.c',
  'project_names.c',
)
