library_sources += files(
  'alloc.c',
  'arena.c',
  'edit_distance.c',
  'hash_map.c',
  'output_ends.c',
  'text_encoding.c',
  'text_scan.c',
)
