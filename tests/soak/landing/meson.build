test('soak-landing-checker', python, args: ['-B', files('test_land_checker.py')], timeout: 300)
