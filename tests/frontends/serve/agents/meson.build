if has_agents
  foreach name, file : {'agents-listen': 'test_listen.py', 'agents-mcp': 'test_mcp.py', 'agents-lost-ids': 'test_lost_ids.py',
      'agents-own-entities': 'test_own_entities.py', 'agents-rights': 'test_rights.py', 'agents-waiting': 'test_waiting.py'}
    test(name, files(file), env: actions_env, depends: [programs, print_table], timeout: 600)
  endforeach
endif
if has_agents
  command_tests += {'access-fields': files('access_fields.bats')}
endif
