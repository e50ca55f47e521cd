library_sources += files(
  'api_values.c',
  'arguments.c',
  'errors.c',
  'find_workspace.c',
  'output_as_text.c',
  'reading.c',
  'replica_names.c',
  'replica_versions.c',
  'request_tag.c',
  'stage_moves.c',
  'work_tree.c',
  'writing.c',
)
