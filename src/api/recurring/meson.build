library_sources += files(
  'recurring_archive.c',
  'recurring_describe.c',
  'recurring_due.c',
  'recurring_late_ends.c',
  'recurring_make.c',
  'recurring_policy.c',
  'recurring_read.c',
  'recurring_write.c',
  'schedule_check.c',
)
