program_sources += files(
  'call.c',
  'call_answer.c',
  'call_wire.c',
  'param.c',
  'rights.c',
  'typed_times.c',
)
