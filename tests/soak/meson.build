test('soak', python, args: ['-B', meson.current_source_dir(), strata, '--seconds', '60', '--seed', '1'],
  suite: 'long', timeout: 900, priority: 70)
test('test-machines', python, args: ['-B', files('check_machines.py'), strata], suite: 'long', timeout: 300)
subdir('landing')
subdir('files')
