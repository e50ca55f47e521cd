library_sources += files(
  'adopted_board.c',
  'adopted_merge.c',
  'adopted_queue.c',
  'adopted_tasks.c',
  'view_adoption.c',
  'view_list.c',
  'view_merge_driver.c',
  'view_missing.c',
  'view_staleness.c',
  'view_task_edits.c',
  'views.c',
)
