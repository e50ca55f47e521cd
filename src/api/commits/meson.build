library_sources += files(
  'git_alike.c',
  'git_former.c',
  'git_included.c',
  'git_markers.c',
  'git_run_branch.c',
  'git_run_branch_merged.c',
  'git_span.c',
  'git_stale.c',
  'git_stash.c',
  'git_target.c',
  'git_tree.c',
  'git_work.c',
)
