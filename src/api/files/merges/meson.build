library_sources += files(
  'tracked_choice.c',
  'tracked_conflicts.c',
  'tracked_items.c',
  'tracked_merge.c',
  'tracked_merge_driver.c',
  'tracked_repair.c',
  'tracked_saves.c',
  'tracked_sides.c',
)
