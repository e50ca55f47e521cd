program_sources += files(
  'cases.c',
  'pending_cases.c',
  'period_report.c',
  'resolve.c',
)
