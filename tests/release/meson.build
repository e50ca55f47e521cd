# dist.bats and systems.bats need the files of a release: `make check-dist`.
test('substitutes', executable('test_substitutes', 'test_substitutes.c', include_directories: inc, dependencies: cmocka))
test('names', bats, args: files('names.bats'), env: cli_env, depends: strata, timeout: 120)
test('late-writes', bats, args: files('late_writes.bats'), env: cli_env, depends: strata, timeout: 120)
test('install', files('install.sh'), args: meson.project_build_root(), env: cli_env,
  depends: [programs, installed_libraries], timeout: 300)
test('compat-v3-release', bats, args: files('../compat/v3-release.bats'), env: cli_env, depends: strata, suite: 'compat')
