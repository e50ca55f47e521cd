library_sources += files(
  'displaced.c',
  'replacing.c',
  'writer_marks.c',
)
