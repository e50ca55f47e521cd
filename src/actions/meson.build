program_sources += files(
  'table.c',
)
