program_sources += files(
  'reach_ledger.c',
  'reach_tasks.c',
  'remote_call.c',
  'remote_post_carrier.c',
  'remote_post_direct.c',
  'remote_settings.c',
  'remote_step.c',
)
