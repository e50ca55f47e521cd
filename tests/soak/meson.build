test('soak', python, args: ['-B', meson.current_source_dir(), strata, '--seconds', '60', '--seed', '1'],
  timeout: 900, priority: 70)
test('test-machines', python, args: ['-B', files('check_machines.py'), strata], timeout: 300)
test('soak-locked-rules', python, args: ['-B', files('test_locked_rules.py')])
subdir('landing')
subdir('files')
