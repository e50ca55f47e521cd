program_sources += files(
  'cmd_blame.c',
  'cmd_merge_driver.c',
  'cmd_track.c',
  'cmd_view.c',
  'cmd_watch.c',
  'found_files.c',
  'git_hook_scripts.c',
  'git_hooks.c',
  'git_records_setup.c',
  'merge_conflicts.c',
  'shared_files.c',
  'track_remarks.c',
)
