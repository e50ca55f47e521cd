program_sources += files(
  'import_items.c',
)
