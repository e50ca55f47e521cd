library_sources += files(
  'change_lists.c',
  'confirmations.c',
  'departures.c',
  'own_state.c',
  'replica_states.c',
  'silences.c',
  'sync_services.c',
)
