program_sources += files(
  'local_or_remote_ledger.c',
  'local_or_remote_tasks.c',
  'remote_call.c',
  'remote_post_carrier.c',
  'remote_post_direct.c',
  'remote_settings.c',
  'remote_step.c',
)
