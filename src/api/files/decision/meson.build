library_sources += files(
  'base_choice.c',
  'corrections.c',
  'decision.c',
  'guess.c',
  'late_saves.c',
  'read_evidence.c',
)
