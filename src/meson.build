# Each folder uses only those before it, and lists its own files; tests/project/structure.py checks the order.
core_sources = [] # pure: no system calls
log_sources = [] # tests build these again with other limits
library_sources = []
program_sources = []

subdir('base')
subdir('engine')
subdir('api')
subdir('actions')
subdir('runner')
subdir('frontends')

core = static_library('core', core_sources,
  include_directories: inc,
  c_args: ['-ffreestanding'],
  pic: true)

libstrata = static_library('strata', log_sources, library_sources,
  include_directories: inc,
  dependencies: library_dependencies,
  link_whole: core,
  pic: true,
  install: true)
