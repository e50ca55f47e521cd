program_sources += files(
  'agent_scope.c',
  'call.c',
  'call_answer.c',
  'call_wire.c',
  'param.c',
  'secret_scope.c',
  'typed_times.c',
)
