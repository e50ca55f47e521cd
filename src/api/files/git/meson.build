library_sources += files(
  'activity.c',
  'directory_questions.c',
  'exclude.c',
  'file_questions.c',
  'head_files.c',
  'ignored_paths.c',
  'listings.c',
  'position.c',
  'queue_commits.c',
  'receipts.c',
  'staging.c',
  'texts.c',
)
