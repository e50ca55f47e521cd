program_sources += files(
  'leader.c',
  'leader_brakes.c',
  'verdict.c',
)
