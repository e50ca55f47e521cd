test('text-every-field', files('every_field.py'), args: strata, env: in_memory, timeout: 120)
