library_sources += files(
  'alloc.c',
  'arena.c',
  'hash_map.c',
  'text_scan.c',
)
