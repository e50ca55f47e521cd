library_sources += files(
  'removal_judge.c',
  'removal_lines.c',
  'removal_repair.c',
  'removal_reports.c',
  'removal_review.c',
  'removal_skills.c',
  'removal_undo.c',
)
