library_sources += files(
  'files_update.c',
  'inherited_files.c',
  'late_writes.c',
  'locking.c',
  'watch.c',
  'write_recovery.c',
)
