program_sources += files(
  'cmd_share.c',
  'share_branch.c',
  'share_exceptions.c',
  'share_preview.c',
  'share_remote.c',
  'share_steps.c',
  'share_warnings.c',
)
