library_sources += files(
  'item_values.c',
  'tracked_cases.c',
  'tracked_choice.c',
  'tracked_conflicts.c',
  'tracked_items.c',
  'tracked_merge.c',
  'tracked_merge_driver.c',
  'tracked_rebase.c',
  'tracked_repair.c',
  'tracked_saves.c',
  'tracked_sides.c',
)
