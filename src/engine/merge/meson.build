library_sources += files(
  'checkboxes.c',
  'code_fences.c',
  'json_parts.c',
  'json_scan.c',
  'line_merge.c',
  'task_doubles.c',
  'task_match.c',
  'task_merge.c',
  'wording.c',
)
