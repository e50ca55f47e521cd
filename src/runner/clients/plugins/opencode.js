// Written by `strata init --agents`. It passes the events of opencode to `strata hook`.
import { execFile } from 'node:child_process';

/** @typedef {{text?: string, input?: object, interrupt?: string}} Answer */
/** @type {(client: string, name: string, input: any) => Promise<Answer>} */
const hook = (client, name, input) =>
  new Promise(resolve => {
    const words = ['hook', name, '--client', client];
    execFile('strata', words, { cwd: input.cwd }, (error, out, err) => {
      if (error) return resolve(error.code === 2 && err.startsWith('Strata:') ? { interrupt: err } : {});
      try {
        const { reason, hookSpecificOutput: more } = JSON.parse(out);
        resolve({ text: reason ?? more?.additionalContext, input: more?.updatedInput });
      } catch {
        resolve({}); // no answer, or one of another program with that name
      }
    })
      .stdin?.on('error', () => {})
      .end(JSON.stringify(input));
  }).catch(() => ({})); // some failures to start are thrown

/** What a tool answered, without pictures or a long text. @type {(answer: any) => string} */
const brief = answer =>
  (Array.isArray(answer) ? answer.map(part => part.text ?? '').join('\n') : String(answer ?? ''))
    .slice(0, 16384)
    .replace(/[\0\p{Surrogate}]/gu, '');

/** @type {(opencode: any) => Promise<Record<string, (i: any, o: any) => unknown>>} */
const server = async ({ client, directory: cwd }) => {
  const parents = new Map(),
    primes = new Map(),
    warnings = new Map(),
    asked = new Set();
  /** @type {(id: string) => string} */
  const root = id => parents.get(id) ?? id;
  /** @type {(name: string, id: string, more?: object) => Promise<Answer>} */
  const call = (name, id, more) => hook('opencode', name, { cwd, session_id: root(id), agent_id: id, ...more });
  /** @param {string} id */
  const idle = async id => {
    let { text } = await call('stop', id, { stop_hook_active: asked.delete(id) || parents.has(id) });
    if (text) asked.add(id);
    else if (!parents.has(id)) text = (await call('idle', id)).interrupt;
    if (text) await client.session.promptAsync({ path: { id }, body: { parts: [{ type: 'text', text }] } });
  };
  return {
    config: async config => {
      (config.mcp ??= {}).strata ??= { type: 'local', command: ['strata', 'mcp'] };
    },
    event: async ({ event: { type, properties: p } }) => {
      if (type === 'session.created' && p.info.parentID) parents.set(p.info.id, root(p.info.parentID));
      if (type === 'session.compacted') primes.delete(p.sessionID);
      if (type === 'session.idle') idle(p.sessionID).catch(() => {});
    },
    dispose: () => Promise.all([...primes.keys()].map(id => call('session-end', id))),
    'shell.env': async ({ sessionID: id }, { env }) =>
      id && Object.assign(env, { STRATA_OPENCODE_SESSION: root(id), STRATA_OPENCODE_SUB: id }),
    'experimental.chat.system.transform': async ({ sessionID: id }, { system }) => {
      if (id && !primes.has(id)) primes.set(id, call('session-start', id));
      const text = (await primes.get(id))?.text;
      if (text) system.push(text);
    },
    'tool.execute.before': async (i, { args }) => {
      const answer = await call('pre-tool', i.sessionID, {
        tool_name: i.tool,
        tool_use_id: i.callID,
        tool_input: args,
      });
      if (answer.interrupt) throw new Error(answer.interrupt);
      if (answer.input) Object.assign(args, answer.input);
      if (answer.text) warnings.set(i.callID, answer.text);
    },
    'tool.execute.after': async (i, result) => {
      const answer = await call('post-tool', i.sessionID, {
        tool_name: i.tool,
        tool_use_id: i.callID,
        tool_input: i.args,
        tool_response: { content: brief(result.content ?? result.output), isError: result.isError },
      });
      const text = (warnings.get(i.callID) ?? '') + (answer.text ?? '');
      warnings.delete(i.callID);
      if (text && result.content) result.content.push({ type: 'text', text });
      else if (text) result.output += `\n\n${text}`;
    },
  };
};

/** The entry for opencode 2. @param {any} opencode */
const setup = async opencode => {
  const cwd = opencode.location.directory,
    pid = String(process.pid);
  const primes = new Map(),
    warnings = new Map(),
    asked = new Set();
  /** @type {(name: string, id: string, more?: object) => Promise<Answer>} */
  const call = (name, id, more) => hook('opencode', name, { cwd, session_id: id, ...more });
  /** @type {(domain: any, name: string, handler: (event: any) => unknown) => unknown} */
  const on = (domain, name, handler) => domain.hook(name, handler);
  /** @param {string} sessionID */
  const wake = async sessionID => {
    const { interrupt: text } = await call('idle', sessionID);
    if (text) await opencode.session.synthetic({ sessionID, text });
  };

  process.env.STRATA_OPENCODE_PID = pid;
  await on(opencode.shell, 'create.before', ({ env }) => {
    env.STRATA_OPENCODE_PID = pid;
  });
  await opencode.mcp.transform((/** @type {any} */ servers) => {
    if (!servers.get('strata')) servers.set('strata', { type: 'local', command: ['strata', 'mcp'], codemode: false });
  });
  await on(opencode.session, 'compaction', ({ sessionID: id }) => {
    primes.set(id, undefined);
  });
  await on(opencode.session, 'context', async ({ sessionID: id, system }) => {
    if (!primes.get(id)) primes.set(id, call('session-start', id));
    const text = (await primes.get(id))?.text;
    if (text) system.push({ type: 'text', text });
  });
  await on(opencode.tool, 'execute.before', async event => {
    const answer = await call('pre-tool', event.sessionID, {
      tool_name: event.tool,
      tool_use_id: event.id,
      tool_input: event.input,
    });
    if (answer.interrupt) throw new Error(answer.interrupt);
    if (answer.input) event.input = answer.input;
    if (answer.text) warnings.set(event.id, answer.text);
  });
  await on(opencode.tool, 'execute.after', async ({ sessionID, tool, id, input, result, error }) => {
    const answer = await call('post-tool', sessionID, {
      tool_name: tool,
      tool_use_id: id,
      tool_input: input,
      error: error && brief(error.message || 'failed'),
      quiet: !result?.content,
      tool_response: { content: brief(result?.content) },
    });
    const text = (warnings.get(id) ?? '') + (answer.text ?? '');
    warnings.delete(id);
    if (!text || !result?.content) return;
    result.content = Array.isArray(result.content)
      ? [...result.content, { type: 'text', text }]
      : `${result.content}\n\n${text}`;
  });
  await on(opencode.session, 'experimental.idle', async ({ sessionID }) => {
    const { text } = await call('stop', sessionID, { stop_hook_active: asked.delete(sessionID) });
    if (text) {
      asked.add(sessionID);
      await opencode.session.synthetic({ sessionID, text });
    } else if ((await opencode.session.get({ sessionID })).parentID) {
      primes.delete(sessionID);
      await call('session-end', sessionID);
    } else {
      wake(sessionID).catch(() => {});
    }
  });
  return () => Promise.all([...primes.keys()].map(id => call('session-end', id)));
};

export default { id: 'strata', server, setup };
