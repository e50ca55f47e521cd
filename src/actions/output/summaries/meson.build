program_sources += files(
  'diagnosis.c',
  'diagnosis_lists.c',
  'diagnosis_waiting.c',
  'idle_advice.c',
  'prime.c',
  'report.c',
  'report_markdown.c',
  'report_run_branch.c',
  'report_tasks.c',
  'report_text.c',
  'report_time.c',
  'report_words.c',
)
