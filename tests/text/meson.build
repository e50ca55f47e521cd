# Users' text stays text.
test('text-every-field', find_program('every_field.py'), args: strata, env: in_memory, timeout: 120)
foreach name : ['cells', 'amounts']
  test('text-' + name, bats, args: files(name + '.bats'), env: cli_env + in_memory, depends: strata, timeout: 120)
endforeach
test('compat-v5-text', bats, args: files('../compat/v5-text.bats'), env: cli_env, depends: strata, suite: 'compat')
