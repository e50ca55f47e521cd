core_sources += files(
  'file_names.c',
  'file_verdict.c',
  'original_names.c',
)
