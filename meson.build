project('strata', 'c',
  version: '0.2.0',
  license: 'Apache-2.0',
  meson_version: '>=1.0.0',
  default_options: ['c_std=gnu17', 'warning_level=2', 'buildtype=release', 'b_ndebug=false'])

cc = meson.get_compiler('c')
add_project_arguments(cc.get_supported_arguments([
  '-Wconversion', '-Wshadow', '-Wstrict-prototypes', '-Wmissing-prototypes', '-Wvla',
  '-Wimplicit-fallthrough', '-Wundef', '-fno-strict-aliasing', '-D_GNU_SOURCE',
]), language: 'c')

inc = include_directories('include', 'src')

sqlite = dependency('sqlite3')
jansson = dependency('jansson')
xxhash = dependency('libxxhash')

subdir('src')

install_headers('include/strata.h', 'include/strata_limits.h')
install_subdir('include/strata', install_dir: get_option('includedir'))
import('pkgconfig').generate(libstrata,
  name: 'strata',
  filebase: 'strata',
  description: 'Coordination for fleets of agents that share a workspace',
  libraries: [sqlite, xxhash])

strata = executable('strata', program_sources,
  include_directories: inc,
  dependencies: [jansson, sqlite],
  link_with: libstrata,
  install: true)
meson.add_install_script('scripts/install-man.sh', strata.full_path(), get_option('mandir'))

fleet = executable('fleet', 'tests/fleet.c', 'tests/fleet_verify.c', 'tests/fleet_writer.c',
  include_directories: inc,
  dependencies: [jansson, sqlite, xxhash],
  link_with: libstrata,
  build_by_default: false)

if get_option('lab')
  subdir('tests')
endif
