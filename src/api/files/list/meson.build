library_sources += files(
  'entry_state.c',
  'file_list.c',
  'linked_worktree.c',
  'worktree.c',
)
