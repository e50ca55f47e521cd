// The jobs that OpenClaw's scheduler has started, until their turns have ended.
//
// A turn of the main session names no job. It also takes the session's system events before any hook sees it, so
// skipping it would lose them. While a job waits for such a turn, the plugin therefore keeps noting those events.
import { agentsOf, settingsOf, stateOfProcess } from './program.js';

// OpenClaw itself waits 250 ms between an event and the turn that it wakes.
const WATCH_MS = 25;
// A reminder may wait for the next heartbeat, after its job has finished.
const REMINDER_WAIT_MS = 24 * 60 * 60 * 1000;
// These jobs work on their own machine's sessions, or the user has marked them.
const LOCAL_NAME = /@here\s*$|^Memory Dreaming|^skill-collection-review/i;
const LOCAL_TEXT = /^__openclaw_/;

/**
 * @typedef {object} DueJob
 * @property {string} id
 * @property {CronJob} job
 * @property {boolean} isLocal other Gateways' runs do not count for it
 * @property {boolean} [hasFinished] for the scheduler; its reminder may still wait
 * @property {Map<string, SystemEvent & {agent: string}>} [events] missing: OpenClaw does not show them
 * @property {NodeJS.Timeout} [watch]
 * @property {boolean} [hasHadTurn]
 * @property {import('./program.js').Turn} [turn]
 */

/** @type {Map<string | undefined, DueJob>} */
export const dueJobs = stateOfProcess('strata.due', new Map());

// An older OpenClaw lacks this module, and a static import would keep the plugin from loading.
export const eventQueues = import('openclaw/plugin-sdk/system-event-runtime').catch(() => undefined);

/** @type {(job: CronJob) => string} */
export const textOf = ({ payload }) => (payload?.message ?? payload?.text ?? '').trim();

/** @type {(job: CronJob) => boolean} */
export const isReminder = job => job.payload?.kind === 'systemEvent';

/** @type {(job: CronJob) => boolean} */
export const isHeartbeat = job => job.payload?.kind === 'heartbeat';

/** @type {(openclaw: OpenClaw, agent: string) => string[]} */
const heartbeatSessions = (openclaw, agent) => {
  const { defaults, entries } = settingsOf(openclaw).agents ?? {};
  const session = entries?.[agent]?.heartbeat?.session ?? defaults?.heartbeat?.session;
  return session ? ['main', session] : ['main'];
};

/** @type {(openclaw: OpenClaw, due: DueJob) => Promise<void>} */
const watchEvents = async (openclaw, due) => {
  const peek = (await eventQueues)?.peekSystemEventEntries;
  if (!peek || dueJobs.get(due.id) !== due) return;

  const agents = due.job.agentId ? [due.job.agentId] : agentsOf(openclaw);
  const queues = agents.flatMap(agent => heartbeatSessions(openclaw, agent).map(session => ({ agent, session })));
  const noteEvents = () => {
    try {
      for (const { agent, session } of queues)
        for (const { text, contextKey } of peek(session, agent))
          due.events?.set(JSON.stringify([agent, contextKey, text]), { agent, contextKey, text });
    } catch {
      due.events = undefined;
    }
  };
  due.events = new Map();
  noteEvents();
  due.watch = setInterval(noteEvents, WATCH_MS).unref();
};

/** @type {(due: DueJob, isDone: boolean) => void} */
export const endJob = (due, isDone) => {
  if (dueJobs.get(due.id) === due) dueJobs.delete(due.id);
  clearInterval(due.watch);
  due.turn?.end(isDone);
};

/** @type {(openclaw: OpenClaw, change: CronChange) => Promise<void> | undefined} */
const noteStart = (openclaw, { jobId, job, runAtMs }) => {
  const earlier = dueJobs.get(jobId);
  if (earlier) endJob(earlier, false);

  // A user's "run now" comes before the job is due.
  const isDue = (job?.state?.nextRunAtMs ?? Infinity) <= runAtMs;
  const isTimed = ['at', 'every', 'cron'].includes(job?.schedule?.kind ?? '');
  if (!job || !isDue || !isTimed) return;

  const due = { id: jobId, job, isLocal: LOCAL_NAME.test(job.name ?? '') || LOCAL_TEXT.test(textOf(job)) };
  dueJobs.set(jobId, due);
  if (isReminder(job) || isHeartbeat(job)) return watchEvents(openclaw, due);
};

/**
 * A job may succeed although its delivery fails. But an answer that was withheld on purpose has no error, and one
 * whose delivery is unknown may have arrived. Another Gateway must repeat neither.
 * @type {(change: CronChange) => boolean}
 */
const hasSucceeded = ({ status, completionStatus, deliveryStatus, deliveryError }) => {
  const isUndelivered = deliveryStatus === 'not-delivered' && Boolean(deliveryError);
  return status === 'ok' && completionStatus !== 'failed' && !isUndelivered;
};

/** @type {(change: CronChange) => void} */
const noteFinish = change => {
  const due = dueJobs.get(change.jobId);
  if (!due) return;

  due.hasFinished = true;
  const stillWaits = change.status === 'ok' && isReminder(due.job) && !due.hasHadTurn;
  if (stillWaits) setTimeout(endJob, REMINDER_WAIT_MS, due, false).unref();
  else endJob(due, hasSucceeded(change));
};

/** @param {OpenClaw} openclaw */
export const followDueJobs = openclaw => {
  openclaw.on('cron_changed', (/** @type {CronChange} */ change) => {
    if (change.action === 'started') return noteStart(openclaw, change);
    if (change.action === 'finished') return noteFinish(change);
  });
  // A Gateway can restart within its process, which frees no run by itself.
  openclaw.on('gateway_stop', () => dueJobs.forEach(due => endJob(due, false)));
};
