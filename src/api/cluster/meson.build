library_sources += files(
  'exchange_contact.c',
  'exchange_files.c',
  'exchange_message.c',
  'exchange_notes.c',
  'exchange_state.c',
  'quarantined_ledger.c',
  'service_access_tokens.c',
  'service_ledger.c',
  'service_recovery.c',
  'service_request.c',
  'service_request_seal.c',
  'service_local_reports.c',
)
