library_sources += files(
  'call_marks.c',
  'creating.c',
  'displaced.c',
  'replacing.c',
  'writer_marks.c',
)
