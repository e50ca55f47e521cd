# The tests of this folder find it beside the program: in tests/actions/ of the build directory.
print_table = executable('print_table', 'print_table.c', include_directories: inc,
  dependencies: [jansson, sqlite], link_with: [program_archive, libstrata])
