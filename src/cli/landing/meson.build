program_sources += files(
  'cmd_land.c',
)
