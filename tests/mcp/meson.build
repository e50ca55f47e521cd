command_tests += {'mcp-session': files('session.py')}
command_tests += {'memory-relations': files('memory_relations.bats')}

# The clients and the conformance suite of others judge the server. npm installs them.
mcp_fixture = executable('mcp_fixture', 'fixture.c',
  '../../src/mcp/jsonrpc.c',
  '../../src/mcp/resources.c',
  '../../src/mcp/schema.c',
  '../../src/mcp/server.c',
  '../../src/mcp/stdio.c',
  '../../src/mcp/tool_calls.c',
  '../../src/output/json.c',
  '../../src/output/text.c',
  include_directories: inc, dependencies: jansson, link_with: libstrata, c_args: '-DMCP_PROGRESS_MS=300')
test('mcp-judges', files('judge.sh'), args: meson.project_build_root() / 'judges',
  env: {'STRATA': strata.full_path(), 'FIXTURE': mcp_fixture.full_path(), 'HAS_AGENTS': has_agents ? '1' : ''},
  depends: [programs, mcp_fixture],
  suite: 'long', timeout: 600, priority: 65)
