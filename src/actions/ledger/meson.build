program_sources += files(
  'budget_limits.c',
  'budget_statement.c',
  'coordinator_state.c',
  'last_output.c',
  'ledger_actions.c',
  'lock_steps.c',
  'once_steps.c',
  'op_decisions.c',
  'op_list.c',
  'op_steps.c',
  'reserve_paths.c',
  'typed_amounts.c',
)
