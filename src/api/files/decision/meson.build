library_sources += files(
  'base_choice.c',
  'corrections.c',
  'decision.c',
  'guess.c',
  'read_evidence.c',
)
