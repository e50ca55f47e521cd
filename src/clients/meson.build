program_sources += files(
  'agent_costs.c',
  'headless_command.c',
  'headless_result.c',
  'json_events.c',
  'limit_times.c',
)
