program_sources += files(
  'idle_advice.c',
  'prime.c',
  'report.c',
  'report_last_words.c',
  'report_markdown.c',
  'report_run_branch.c',
  'report_text.c',
  'report_time.c',
)
