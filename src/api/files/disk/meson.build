library_sources += files(
  'creating.c',
  'displaced.c',
  'replacing.c',
  'writer_marks.c',
)
