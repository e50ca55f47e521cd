program_sources += files(
  'cmd_coordinator.c',
  'cmd_lock.c',
  'cmd_log_ops.c',
  'cmd_once.c',
  'once_output.c',
  'operator_check.c',
  'portable_arguments.c',
)
