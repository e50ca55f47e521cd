# Each folder uses only those before it, and lists its own files; tests/project/structure.py checks the order.
core_sources = [] # pure: no system calls
log_sources = [] # tests build these again with other limits
library_sources = []
program_sources = []
embed_scripts = find_program('base/util/embed_scripts.py')

subdir('base')
subdir('engine')
hot_sources = library_sources # fully optimized
library_sources = []
subdir('api')
subdir('actions')
subdir('runner')
subdir('frontends')

# Commands spend their own time in base/, engine/ and the list of files. Higher levels make the rest no
# faster, and add half to the time of their build. A release has its own rules, in packaging/zig-cc.sh.
is_optimized = get_option('optimization') in ['2', '3'] and not meson.is_cross_build()
lightly_optimized = is_optimized ? ['optimization=1'] : []

core = static_library('core', core_sources,
  include_directories: inc,
  c_args: ['-ffreestanding'],
  pic: true)

api = static_library('api', library_sources,
  include_directories: inc,
  dependencies: library_dependencies,
  override_options: lightly_optimized,
  pic: true)

libstrata = static_library('strata', log_sources, hot_sources,
  include_directories: inc,
  dependencies: library_dependencies,
  link_whole: [core, api],
  pic: true,
  install: true)
