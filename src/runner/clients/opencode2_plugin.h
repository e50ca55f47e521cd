/*
 * opencode2_plugin.h - the part of opencode's plugin that version 2 runs. Both versions load the
 * same file, so opencode_plugin.c puts this after its own `hook` and `brief`.
 *
 * Version 2 tells a command only its own session. So a sub-agent is an agent with a name of its own.
 */
#ifndef ST_CLIENTS_OPENCODE2_PLUGIN_H
#define ST_CLIENTS_OPENCODE2_PLUGIN_H

/* clang-format off */
#define OPENCODE2_SCRIPT \
"/** The entry for opencode 2. @param {any} opencode */\n" \
"const setup = async opencode => {\n" \
"  const cwd = opencode.location.directory, pid = String(process.pid);\n" \
"  const primes = new Map(), warnings = new Map(), asked = new Set();\n" \
"  /** @type {(name: string, id: string, more?: object) => Promise<Answer>} */\n" \
"  const call = (name, id, more) => hook('opencode', name, { cwd, session_id: id, ...more });\n" \
"  /** @type {(domain: any, name: string, handler: (event: any) => unknown) => unknown} */\n" \
"  const on = (domain, name, handler) => domain.hook(name, handler);\n" \
"  /** @param {string} sessionID */\n" \
"  const wake = async sessionID => {\n" \
"    const { interrupt: text } = await call('idle', sessionID);\n" \
"    if (text) await opencode.session.synthetic({ sessionID, text });\n" \
"  };\n" \
"\n" \
"  process.env.STRATA_OPENCODE_PID = pid;\n" \
"  await on(opencode.shell, 'create.before', ({ env }) => { env.STRATA_OPENCODE_PID = pid; });\n" \
"  await opencode.mcp.transform((/** @type {any} */ servers) => {\n" \
"    if (!servers.get('strata')) servers.set('strata', { type: 'local', command: ['strata', 'mcp'], codemode: false });\n" \
"  });\n" \
"  await on(opencode.session, 'compaction', ({ sessionID: id }) => { primes.set(id, undefined); });\n" \
"  await on(opencode.session, 'context', async ({ sessionID: id, system }) => {\n" \
"    if (!primes.get(id)) primes.set(id, call('session-start', id));\n" \
"    const text = (await primes.get(id))?.text;\n" \
"    if (text) system.push({ type: 'text', text });\n" \
"  });\n" \
"  await on(opencode.tool, 'execute.before', async event => {\n" \
"    const answer = await call('pre-tool', event.sessionID, { tool_name: event.tool, tool_use_id: event.id, tool_input: event.input });\n" \
"    if (answer.interrupt) throw new Error(answer.interrupt);\n" \
"    if (answer.input) event.input = answer.input;\n" \
"    if (answer.text) warnings.set(event.id, answer.text);\n" \
"  });\n" \
"  await on(opencode.tool, 'execute.after', async ({ sessionID, tool, id, input, result, error }) => {\n" \
"    const answer = await call('post-tool', sessionID, { tool_name: tool, tool_use_id: id, tool_input: input,\n" \
"      error: error && brief(error.message || 'failed'), quiet: !result?.content,\n" \
"      tool_response: { content: brief(result?.content) } });\n" \
"    const text = (warnings.get(id) ?? '') + (answer.text ?? '');\n" \
"    warnings.delete(id);\n" \
"    if (!text || !result?.content) return;\n" \
"    result.content = Array.isArray(result.content) ? [...result.content, { type: 'text', text }] : `${result.content}\\n\\n${text}`;\n" \
"  });\n" \
"  await on(opencode.session, 'experimental.idle', async ({ sessionID }) => {\n" \
"    const { text } = await call('stop', sessionID, { stop_hook_active: asked.delete(sessionID) });\n" \
"    if (text) {\n" \
"      asked.add(sessionID);\n" \
"      await opencode.session.synthetic({ sessionID, text });\n" \
"    } else if ((await opencode.session.get({ sessionID })).parentID) {\n" \
"      primes.delete(sessionID);\n" \
"      await call('session-end', sessionID);\n" \
"    } else {\n" \
"      wake(sessionID).catch(() => {});\n" \
"    }\n" \
"  });\n" \
"  return () => Promise.all([...primes.keys()].map(id => call('session-end', id)));\n" \
"};\n" \
"\n"
/* clang-format on */

#endif
