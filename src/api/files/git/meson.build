library_sources += files(
  'directory_questions.c',
  'exclude.c',
  'file_questions.c',
  'head_files.c',
  'ignored_paths.c',
  'job_resets.c',
  'queue_commits.c',
  'staging.c',
)
