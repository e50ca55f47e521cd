# The top meson.build makes the program `fleet`, because `make demo` needs it without the tests.
test('fleet', files('fleet.sh'), env: {'FLEET': fleet.full_path(), 'STRATA': strata.full_path()},
  depends: [fleet, strata], timeout: 600, priority: 70)
test('demo', files('demo.sh'), env: {'BUILD': meson.project_build_root()}, depends: [fleet, strata], timeout: 300)
