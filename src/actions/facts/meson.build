program_sources += files(
  'count.c',
  'fact_history.c',
  'fact_params.c',
  'read_facts.c',
  'revert.c',
  'search_words.c',
  'take_back.c',
  'write_facts.c',
)
