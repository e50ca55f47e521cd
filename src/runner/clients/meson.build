program_sources += files(
  'agent_costs.c',
  'claude.c',
  'client_account.c',
  'client_settings.c',
  'client_table.c',
  'codex.c',
  'copilot.c',
  'cursor.c',
  'gemini.c',
  'headless_command.c',
  'headless_denials.c',
  'headless_result.c',
  'hook_dialect.c',
  'hook_guard.c',
  'json_events.c',
  'openclaw.c',
  'opencode.c',
  'transcript.c',
  'usage_limit_times.c',
)

subdir('plugins')
