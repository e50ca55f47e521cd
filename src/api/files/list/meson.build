# Each command runs this code for every tracked file.
hot_sources += files(
  'entry_state.c',
  'file_list.c',
  'followed_links.c',
  'grant_marks.c',
  'linked_worktree.c',
  'memory_state.c',
  'project_owners.c',
  'worktree.c',
)
