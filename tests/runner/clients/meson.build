# The tests of src/runner/clients/, and of src/frontends/cli/agents/, which sets the clients up and runs their hooks.
test('headless', executable('test_headless', 'test_headless.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))
test('client-causes', executable('test_causes', 'test_causes.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]),
  args: meson.current_source_dir() / 'causes')
test('client-table', executable('test_client_table', 'test_client_table.c', include_directories: test_inc,
    dependencies: [cmocka, jansson], link_with: [program_archive, libstrata]))

command_tests += {'openclaw-hooks': files('openclaw_hooks.bats')}
command_tests += {'once-tool-rules': files('once_tool_rules.bats')}
command_tests += {'cost-totals': files('cost_totals.bats')}
command_tests += {'session-fields': files('session_fields.bats')}
command_tests += {'mcp-agents': files('agents.bats')}
tests_on_disk += ['mcp-agents'] # its sandbox hides /dev/shm
command_tests += {'listed-tools': files('listed_tools.py')}
command_tests += {'missing-program': files('missing_program.py')}
command_tests += {'openclaw-home': files('openclaw_home.py')}
command_tests += {'client-memory': files('client_memory.py')}
command_tests += {'openclaw-plugin': files('openclaw_plugin.py')}
command_tests += {'openclaw-turns': files('openclaw_turns.py')}
command_tests += {'sessions': files('sessions.py')}

# The clients themselves, which are large: `make judges`.
test('mcp-clients', files('clients.sh'), args: meson.project_build_root() / 'clients', env: cli_env, depends: programs,
  suite: 'clients', timeout: 7200)
command_tests += {'turn-numbers': files('turn_numbers.bats')}
