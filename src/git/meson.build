library_sources += files(
  'git.c',
  'git_changes.c',
  'git_command.c',
  'git_former.c',
  'git_included.c',
  'git_layout.c',
  'git_markers.c',
  'git_objects.c',
  'git_reflog.c',
  'git_target.c',
  'git_tree.c',
  'git_work.c',
)
