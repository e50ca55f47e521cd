program_sources += files(
  'cmd_share.c',
  'share_branch.c',
  'share_clients.c',
  'share_exceptions.c',
  'share_overlap.c',
  'share_paths.c',
  'share_preview.c',
  'share_projects.c',
  'share_remote.c',
  'share_rules.c',
  'share_steps.c',
  'share_warnings.c',
)
