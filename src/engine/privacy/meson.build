core_sources += files(
  'client_homes.c',
  'file_names.c',
  'file_verdict.c',
  'ignore_lines.c',
  'original_names.c',
)

library_sources += files(
  'project_rules.c',
  'secret_fields.c',
  'secret_formats.c',
  'secret_shapes.c',
  'work_names.c',
)
