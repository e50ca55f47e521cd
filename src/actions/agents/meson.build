program_sources += files(
  'agents.c',
  'await.c',
  'hook_news.c',
  'prime_agent.c',
  'tool_begin.c',
  'tool_keys.c',
  'tool_notes.c',
)
