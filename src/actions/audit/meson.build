program_sources += files(
  'audit_check.c',
  'audit_claims.c',
  'audit_history.c',
  'audit_json.c',
  'audit_landing.c',
  'audit_rewrites.c',
  'audit_undone.c',
)
