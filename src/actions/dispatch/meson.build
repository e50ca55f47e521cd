program_sources += files(
  'access_token_scope.c',
  'agent_scope.c',
  'call.c',
  'call_answer.c',
  'call_wire.c',
  'param.c',
  'parse_times.c',
)
