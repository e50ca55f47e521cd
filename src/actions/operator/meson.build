program_sources += files(
  'case_option.c',
  'format_raise.c',
  'pending_cases.c',
  'period_report.c',
  'resolve.c',
  'resolve_file.c',
  'resolve_deletion.c',
)
