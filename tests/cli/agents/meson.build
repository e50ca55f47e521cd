command_tests += {'mcp-agents': files('agents.bats')}
command_tests += {'listed-tools': files('listed_tools.py')}
command_tests += {'missing-program': files('missing_program.py')}
command_tests += {'openclaw-home': files('openclaw_home.py')}
command_tests += {'openclaw-plugin': files('openclaw_plugin.py')}
command_tests += {'sessions': files('sessions.py')}

# The clients themselves, which are large: `make judges`.
test('mcp-clients', files('clients.sh'), args: meson.project_build_root() / 'clients', env: cli_env, depends: programs,
  suite: 'clients', timeout: 7200)
