program_sources += files(
  'cmd_archive.c',
  'cmd_backup.c',
  'cmd_redact.c',
  'lost_guards.c',
)
