subdir('commits')
subdir('handle')
subdir('facts')
subdir('coordination')
subdir('tasks')
subdir('landing')
subdir('recurring')
subdir('imports')
subdir('files')
subdir('storage')
subdir('cluster')

library_sources += files(
  'doctor.c',
  'epochs.c',
  'init.c',
  'line_repair.c',
  'line_sources.c',
  'merge_state.c',
  'once_tool_look.c',
  'open.c',
  'pending.c',
  'quarantine.c',
  'status.c',
  'replica_stops.c',
  'sync_backlog.c',
  'sync_remote.c',
)
