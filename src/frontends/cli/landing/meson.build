program_sources += files(
  'cmd_diff.c',
  'cmd_land.c',
  'cmd_undo.c',
)
