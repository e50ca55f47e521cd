core_sources += files(
  'base64.c',
  'buffer.c',
  'date.c',
  'shell_quoting.c',
  'time_zone.c',
)
