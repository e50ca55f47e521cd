program_sources += files(
  'child.c',
  'host.c',
  'retrying.c',
)
