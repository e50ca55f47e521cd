library_sources += files(
  'activity.c',
  'commit_receipts.c',
  'directory_questions.c',
  'exclude.c',
  'file_questions.c',
  'git_listings.c',
  'head_files.c',
  'ignored_paths.c',
  'position.c',
  'queue_commits.c',
  'staging.c',
  'texts.c',
)
