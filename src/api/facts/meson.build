library_sources += files(
  'archived_history.c',
  'audit_log.c',
  'driver_conflicts.c',
  'events.c',
  'fact_read.c',
  'fact_write.c',
  'heartbeats.c',
  'history.c',
  'read_marks.c',
  'search.c',
  'search_lines.c',
)
