core_sources += files(
  'base64.c',
  'buffer.c',
  'date.c',
  'rfc3339.c',
  'shell_quoting.c',
  'time_zone.c',
)
