library_sources += files(
  'after_grant.c',
  'before_release.c',
  'dependence.c',
  'file_warning.c',
  'grants.c',
  'local_changes.c',
  'needed_files.c',
  'outdated_files.c',
  'own_copies.c',
  'pulled_files.c',
  'redirections.c',
  'withheld_texts.c',
)
