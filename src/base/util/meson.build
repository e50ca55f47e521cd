library_sources += files(
  'alloc.c',
  'arena.c',
  'edit_distance.c',
  'hash_map.c',
  'text_scan.c',
)
