program_sources += files(
  'tree_call.c',
  'tree_copy.c',
  'tree_environment.c',
  'tree_prepare.c',
  'tree_rules.c',
  'tree_slot.c',
)
