library_sources += files(
  'candidates.c',
  'erased_paths.c',
  'file_facts.c',
  'ignore_rules.c',
  'left_out.c',
  'new_entries.c',
  'news.c',
  'reach.c',
  'scan.c',
  'screen.c',
  'spare_rules.c',
  'stuck_files.c',
)
