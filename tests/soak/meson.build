test('soak', python, args: ['-B', meson.current_source_dir(), strata, '--seconds', '60', '--seed', '1'],
  timeout: 900, priority: 70)
test('test-machines', python, args: ['-B', files('check_machines.py'), strata], timeout: 300)
subdir('landing')
subdir('files')
