# The top meson.build makes the program `fleet`, because the benchmarks and the tests of a release use it too.
test('fleet', files('fleet.sh'), env: {'FLEET': fleet.full_path(), 'STRATA': strata.full_path()},
  depends: [fleet, strata], timeout: 600, priority: 70)
test('demo', files('demo.sh'), env: {'BUILD': meson.project_build_root()}, depends: strata, timeout: 300)
