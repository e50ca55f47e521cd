program_sources += files(
  'cmd_work.c',
  'plan_screen.c',
  'run_branch_start.c',
  'run_live.c',
  'run_proposal.c',
  'run_rules_file.c',
  'run_screen.c',
  'run_try.c',
  'work_options.c',
  'work_summary.c',
)
