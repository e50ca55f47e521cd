library_sources += files(
  'change_lists.c',
  'confirmations.c',
  'departures.c',
  'format_raising.c',
  'format_survey.c',
  'own_state.c',
  'replica_states.c',
  'silences.c',
  'sync_services.c',
)
