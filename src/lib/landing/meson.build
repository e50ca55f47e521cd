library_sources += files(
  'landing_bypass.c',
  'landing_cases.c',
  'landing_guard.c',
  'landing_hand_in.c',
  'landing_lists.c',
  'landing_presence.c',
  'landing_queue.c',
  'landing_rule_change.c',
  'landing_rules.c',
  'landing_second_done.c',
  'landing_skipped.c',
  'task_git_advice.c',
)
