if has_agents
  command_tests += {'remote-commands': files('test_remote_commands.py')}
  command_tests += {'remote-hooks': files('test_remote_hooks.py')}
  command_tests += {'remote-leases': files('test_remote_leases.py')}
  tests_in_memory += ['remote-commands', 'remote-hooks', 'remote-leases']
  long_tests += ['remote-leases']
endif
