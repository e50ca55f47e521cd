program_sources += files(
  'task_tree.c',
  'task_tree_branch.c',
  'task_tree_conflicts.c',
  'task_tree_enter.c',
  'task_tree_nested.c',
  'task_tree_work.c',
  'tree_call.c',
  'tree_copy.c',
  'tree_environment.c',
  'tree_prepare.c',
  'tree_rules.c',
  'tree_slot.c',
)
