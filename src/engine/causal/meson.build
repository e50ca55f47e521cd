core_sources += files(
  'cron_schedule.c',
  'occurrence.c',
  'stage.c',
  'task.c',
  'task_apply.c',
  'task_fields.c',
  'task_same_key.c',
)
