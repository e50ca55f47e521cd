# dist.bats and systems.bats need the files of a release: `make check-dist`.
command_tests += {'names': files('names.bats')}

test('install', files('install.sh'), args: meson.project_build_root(), env: cli_env,
  depends: [programs, installed_libraries], timeout: 300)
