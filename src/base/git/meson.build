library_sources += files(
  'git.c',
  'git_address.c',
  'git_answer.c',
  'git_ask.c',
  'git_changes.c',
  'git_command.c',
  'git_layout.c',
  'git_objects.c',
  'git_reflog.c',
  'git_refusal.c',
  'git_repair.c',
  'git_url.c',
)
