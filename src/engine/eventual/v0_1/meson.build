core_sources += files(
  'tracked_text_old.c',
  'tracked_text_old_edit.c',
  'tracked_text_old_match.c',
  'tracked_text_old_rows.c',
)
