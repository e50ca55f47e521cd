program_sources += files(
  'call.c',
  'call_answer.c',
  'call_wire.c',
  'param.c',
  'secret_scope.c',
  'typed_times.c',
)
