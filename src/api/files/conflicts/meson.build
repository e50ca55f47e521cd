library_sources += files(
  'choice.c',
  'pending_conflicts.c',
  'unseen_losses.c',
)
