command_tests += {'mcp-session': files('session.py')}
command_tests += {'memory-relations': files('memory_relations.bats')}

# The clients and the conformance suite of others judge the server. npm installs them.
mcp_fixture = executable('mcp_fixture', 'fixture.c',
  '../../../src/frontends/mcp/jsonrpc.c',
  '../../../src/frontends/mcp/resources.c',
  '../../../src/frontends/mcp/schema.c',
  '../../../src/frontends/mcp/server.c',
  '../../../src/frontends/mcp/stdio.c',
  '../../../src/frontends/mcp/tool_calls.c',
  '../../../src/actions/output/json.c',
  '../../../src/actions/output/escapes_and_times.c',
  include_directories: inc, dependencies: jansson, link_with: libstrata, c_args: '-DMCP_PROGRESS_MS=300')
test('mcp-judges', files('judge.sh'), args: meson.project_build_root() / 'judges',
  env: {'STRATA': strata.full_path(), 'FIXTURE': mcp_fixture.full_path(), 'HAS_AGENTS': has_agents ? '1' : ''},
  depends: [programs, mcp_fixture], timeout: 600, priority: 65)
