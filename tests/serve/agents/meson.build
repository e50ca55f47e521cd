if has_agents
  foreach name : ['listen', 'rights', 'waiting']
    test('agents-' + name, files(f'test_@name@.py'), env: actions_env, depends: [programs, print_table], timeout: 600)
  endforeach
endif
