program_sources += files(
  'audit_check.c',
  'audit_json.c',
)
