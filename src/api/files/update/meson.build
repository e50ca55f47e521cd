library_sources += files(
  'dead_holders.c',
  'files_update.c',
  'git_progress.c',
  'inherited_files.c',
  'late_writes.c',
  'left_to_git.c',
  'locking.c',
  'memory_combining.c',
  'memory_folders.c',
  'watch.c',
  'write_recovery.c',
)
