library_sources += files(
  'claude_imports.c',
  'folder_signs.c',
  'hermes_limits.c',
  'openclaw_marks.c',
  'own_memory.c',
  'own_memory_prompt.c',
  'skill_links.c',
)
