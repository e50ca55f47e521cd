// Gives each run of an agent its name and its prompt, and calls the hooks around its tools.
import { memoryFor, refusalOfMemoryEdit } from './memory.js';
import { hook, settingsOf, stateOfProcess } from './program.js';

// Until the turn with the question about a task has to begin. A busy machine takes minutes.
const ASK_MS = 10 * 60 * 1000;
const WAKING_SESSION = /^agent:[^:]+:strata-[a-z0-9]+$/;

/**
 * @typedef {object} Run
 * @property {string} id
 * @property {string} agent
 * @property {string | undefined} runId OpenClaw's
 * @property {string | undefined} dir
 * @property {Promise<unknown>} reports of its tool calls so far
 * @property {string | undefined} occasion its job, and when that was due
 * @property {string} [memory]
 * @property {boolean} [wasAsked] about its task, in a further turn
 */
/** @typedef {{run: Run, sessionId: string, message?: string, giveUp: () => unknown}} Question */

export const { runs, asked, jobs } = stateOfProcess('strata', {
  /** @type {Map<string, Run>} by the session's id */
  runs: new Map(),
  /** @type {Map<string, Question>} by the session's key */
  asked: new Map(),
  /** @type {Map<string | undefined, {occasion: string, sessionKey?: string}>} by the job's id */
  jobs: new Map(),
});

/** @type {(agent: string, startMs: number) => string} */
export const wakingSession = (agent, startMs) => `agent:${agent}:strata-${startMs.toString(36)}`;

/**
 * What a tool answered, without pictures or a long text.
 * @param {unknown} parts
 */
const brief = parts => {
  const text = Array.isArray(parts) ? parts.map(part => part.text ?? '').join('\n') : String(parts ?? '');
  return text.slice(0, 16384).replace(/[\0\p{Surrogate}]/gu, '');
};

/**
 * The key of a once-only tool needs the job of a run.
 * @param {OpenClaw} openclaw
 */
const followJobs = openclaw => {
  // Two Gateways give a job different ids. They agree on its name and, without a stagger or a catch-up, on its time.
  openclaw.on('cron_changed', (/** @type {CronChange} */ { action, jobId, job, runAtMs }) => {
    if (action === 'finished' || action === 'removed') jobs.delete(jobId);
    if (action !== 'started') return;

    const dueMs = Math.min(job?.state?.nextRunAtMs ?? runAtMs, runAtMs);
    jobs.set(jobId, { occasion: `${job?.name ?? jobId} ${Math.floor(dueMs / 60000)}` });
  });

  // The later events of a run do not name its job.
  openclaw.on(
    'before_agent_reply',
    (_, { jobId, sessionKey }) => {
      const job = jobs.get(jobId);
      if (job) job.sessionKey = sessionKey;
    },
    { eligibleTriggers: ['cron'] },
  );
};

/**
 * Without a shared workspace, each session uses that of its directory, and keeps its name.
 * @param {OpenClaw} openclaw
 * @param {string | undefined} workspace
 */
export const followRuns = (openclaw, workspace) => {
  const shared = workspace ? { STRATA_DIR: workspace, STRATA_AGENT: '' } : undefined;
  const ofGateway = shared && { ...shared, STRATA_OPENCLAW_PID: String(process.pid) };

  /** @type {(name: string, run: Run | undefined, more?: object) => Promise<Record<string, any>>} */
  const call = async (name, run, more) =>
    run?.dir ? hook(name, workspace ?? run.dir, { cwd: run.dir, session_id: run.id, ...more }, ofGateway) : {};

  /** @type {(context: HookContext) => Run} */
  const newRun = ({ agentId, runId, sessionId, sessionKey, workspaceDir }) => ({
    id: workspace ? `${agentId}/${runId ?? sessionId}` : sessionId,
    agent: agentId,
    runId,
    dir: workspaceDir ?? workspace,
    reports: Promise.resolve(),
    occasion: [...jobs.values()].find(job => sessionKey && job.sessionKey === sessionKey)?.occasion,
  });

  // A session has one run at a time. A listed tool is guarded also outside a known run.
  /** @type {(context: HookContext) => Run} */
  const runOf = context => runs.get(context.sessionId) ?? newRun(context);

  /** @type {(run: Run | undefined, sessionId: string) => Promise<void>} */
  const end = async (run, sessionId) => {
    if (runs.get(sessionId) === run) runs.delete(sessionId);
    await run?.reports;
    await call('session-end', run);
  };

  openclaw.on('before_prompt_build', async (_, context) => {
    const goesOn = asked.get(context.sessionKey);
    if (goesOn) {
      asked.delete(context.sessionKey);
      runs.delete(goesOn.sessionId);
      runs.set(context.sessionId, Object.assign(goesOn.run, { runId: context.runId }));
      return { appendSystemContext: goesOn.run.memory };
    }

    const earlier = runs.get(context.sessionId);
    const run = earlier && earlier.runId === context.runId ? earlier : newRun(context);
    if (workspace && earlier !== run) await end(earlier, context.sessionId);
    runs.set(context.sessionId, run);

    const { text, memory } = await call('session-start', run);
    run.memory = memoryFor(context, memory, settingsOf(openclaw));
    return { prependContext: text, appendSystemContext: run.memory };
  });
  openclaw.on('resolve_exec_env', (_, context) => ({ ...shared, STRATA_OPENCLAW_SESSION: runOf(context).id }));

  openclaw.on('before_tool_call', async ({ toolName, toolCallId, params }, context) => {
    const run = runOf(context);
    const isStartedByStrata = run.wasAsked || WAKING_SESSION.test(context.sessionKey);
    const refusal = isStartedByStrata && run.dir && refusalOfMemoryEdit(toolName, params, run.dir);
    if (refusal) return { block: true, blockReason: refusal };

    await run.reports;
    const input = { tool_name: toolName, tool_use_id: toolCallId, occasion: run.occasion, tool_input: params };
    const answer = await call('pre-tool', run, input);
    return answer.refusal ? { block: true, blockReason: answer.refusal } : { params: answer.input };
  });

  // OpenClaw does not wait for this handler, so the run's next hook does.
  openclaw.on('after_tool_call', ({ toolName, toolCallId, params, result, error }, context) => {
    const run = runOf(context);
    const report = {
      tool_name: toolName,
      tool_use_id: toolCallId,
      tool_input: params,
      error,
      quiet: true,
      tool_response: { content: brief(result?.content), isError: result?.isError },
    };
    run.reports = run.reports.then(() => call('post-tool', run, report));
    return run.reports;
  });
  openclaw.registerAgentToolResultMiddleware?.(
    async ({ result }, context) => {
      const { text } = await call('post-tool', runs.get(context.sessionId));
      if (text) return { result: { ...result, content: [...result.content, { type: 'text', text }] } };
    },
    { runtimes: ['openclaw'] },
  );

  // OpenClaw drops a request of before_agent_finalize after any side effect, and a claim is one.
  // So the question about the task is a further turn, which goes on with the same run.
  openclaw.on('agent_end', async ({ success }, { sessionId, sessionKey, runId }) => {
    const run = runs.get(sessionId);
    if (!workspace || !run || run.runId !== runId) return;

    await run.reports;
    const { text: message } = await call('stop', run, { stop_hook_active: run.wasAsked || !success });
    if (!message) return end(run, sessionId);

    run.wasAsked = true;
    const giveUp = () => asked.get(sessionKey)?.run === run && asked.delete(sessionKey) && end(run, sessionId);
    asked.set(sessionKey, { run, sessionId, message, giveUp });
    setTimeout(giveUp, ASK_MS).unref();
  });
  openclaw.on('session_end', (_, { sessionId }) => end(runs.get(sessionId), sessionId));

  followJobs(openclaw);
};
