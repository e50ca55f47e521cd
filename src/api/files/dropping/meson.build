library_sources += files(
  'dropping.c',
  'needed_versions.c',
)
