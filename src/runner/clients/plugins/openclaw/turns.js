// Skips a scheduled turn before the model is called: if another Gateway has run its job, or if it is an idle heartbeat.
import { dueJobs, endJob, eventQueues, followDueJobs, isHeartbeat, isReminder, textOf } from './due_jobs.js';
import { startTurn } from './program.js';
import { askWhatWaits } from './waking.js';

/** @typedef {import('./due_jobs.js').DueJob} DueJob */

// OpenClaw takes an empty reply for a failure, but no reply for a success.
const SKIP = { handled: true };
// Without a reply, OpenClaw would post its word for silence to the job's webhook. A reply without a text is silent too.
const SKIP_ISOLATED = { handled: true, reply: {} };
const HEARTBEAT_POLL = 'Follow the heartbeat monitor scratch';
const TIME_LINE = /^(Current time|Reference UTC): .*$/gm;
// Such an event tells the session what has been sent, or that it is new. It can wait for the next turn.
const NOTICE_KEY = /-delivery:|^session-created:/;

/**
 * How far the zone's clock is ahead of UTC now.
 * @type {(timeZone: string) => number}
 */
const offsetSeconds = timeZone => {
  const named = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }).format();
  const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(named) ?? [];
  const seconds = (Number(hours) * 60 + Number(minutes)) * 60;
  return sign === '-' ? -seconds : seconds;
};

/**
 * Jobs are the same if their agent, name, schedule and text are. Ids, anchors and staggers differ by machine.
 * @param {CronJob} job
 * @param {string} agent
 * @param {string} text
 */
const describeJob = ({ name, schedule, state, createdAtMs }, agent, text) => {
  const { kind, at, everyMs, expr, tz } = schedule ?? {};
  const zone = expr && (tz ?? Intl.DateTimeFormat().resolvedOptions().timeZone);
  const fields = expr?.trim().split(/\s+/);
  const identity = JSON.stringify([agent, name, kind, at && Date.parse(at), everyMs, fields, zone, text]);

  // A sixth field comes first and has the seconds. Strata's schedules lack it, so only a single second can be added.
  const second = fields?.length === 6 ? Number(fields[0]) : 0;
  const cron = Number.isInteger(second) ? fields?.slice(-5).join(' ') : undefined;
  const offset = zone && offsetSeconds(zone);
  const previous = state?.lastRunAtMs ?? createdAtMs;
  return { job: identity, every_ms: everyMs, cron, zone, offset_s: offset, second, previous_ms: previous };
};

/**
 * The jobs that a turn of the main session is for, in an order that all Gateways share.
 * @type {(agent: string, prompt: string) => DueJob[]}
 */
const jobsOfMainTurn = (agent, prompt) => {
  const waiting = [...dueJobs.values()].filter(due => !due.hasHadTurn && (due.job.agentId ?? agent) === agent);
  const reminders = waiting.filter(({ job }) => isReminder(job) && prompt.includes(textOf(job)));
  if (reminders.length === 0) return waiting.filter(({ job }) => isHeartbeat(job));

  return reminders.sort((a, b) => (textOf(a.job) < textOf(b.job) ? -1 : 1));
};

/**
 * The system events that the turn may have taken, apart from its own reminders.
 * @type {(carried: DueJob[], agent: string) => SystemEvent[]}
 */
const otherEvents = (carried, agent) => {
  const ownKeys = carried.map(due => `cron:${due.id}`.toLowerCase());
  const events = carried.flatMap(due => [...(due.events?.values() ?? [])]);
  return events.filter(event => event.agent === agent && !ownKeys.includes(event.contextKey?.toLowerCase() ?? ''));
};

/**
 * @param {OpenClaw} openclaw
 * @param {string} workspace
 */
export const takeTurns = (openclaw, workspace) => {
  /**
   * Asks once for each start of the job, since OpenClaw may make several attempts.
   * Waiting for another Gateway blocks the session for as long as running the job here would. But a heartbeat need not
   * wait, since the next one makes up for a failure.
   * @type {(due: DueJob, agent: string, text: string) => Promise<boolean>}
   */
  const runsHere = async (due, agent, text) => {
    if (due.isLocal) return true;

    const isFirstAttempt = !due.turn;
    due.turn ??= startTurn(workspace, { ...describeJob(due.job, agent, text), may_wait: !isHeartbeat(due.job) });
    const { run = true, note } = await due.turn.answer;
    if (note && isFirstAttempt) openclaw.logger.info(`strata: ${due.job.name}: ${note}`);
    return run;
  };

  /**
   * All Gateways ask in the same order, so no two wait for each other.
   * @type {(carried: DueJob[], agent: string, prompt: string) => Promise<boolean>}
   */
  const anyRunsHere = async (carried, agent, prompt) => {
    let hasWon = false;
    for (const due of carried) {
      // A heartbeat's chores are only in its prompt.
      const text = isHeartbeat(due.job) ? prompt.replace(TIME_LINE, '').trim() : textOf(due.job);
      if (await runsHere(due, agent, text)) hasWon = true;
    }
    return hasWon;
  };

  /** @type {(carried: DueJob[], agent: string, prompt: string) => Promise<boolean>} */
  const isIdleHeartbeat = async (carried, agent, prompt) => {
    if (!isHeartbeat(carried[0].job) || !prompt.includes(HEARTBEAT_POLL)) return false;

    const { skip_heartbeats: maySkip, waiting } = await askWhatWaits(workspace, [agent]);
    if (!maySkip || waiting?.[agent]?.length !== 0) return false;

    openclaw.logger.info(`strata: nothing waits for ${agent}, so its heartbeat is skipped`);
    return true;
  };

  /** @type {(prompt: string, context: HookContext) => Promise<boolean>} */
  const skipsMainTurn = async (prompt, { agentId, sessionKey }) => {
    await eventQueues;
    const carried = jobsOfMainTurn(agentId, prompt);
    if (carried.length === 0) return false;

    for (const due of carried) {
      due.hasHadTurn = true;
      clearInterval(due.watch);
    }
    const events = otherEvents(carried, agentId);
    const areEventsKnown = carried.every(due => due.events);
    const maySkip = areEventsKnown && events.every(event => NOTICE_KEY.test(event.contextKey ?? ''));

    // A turn that has to run still claims its jobs, so that the other Gateways skip them.
    const isIdle = maySkip && (await isIdleHeartbeat(carried, agentId, prompt));
    const isWanted = !isIdle && (await anyRunsHere(carried, agentId, prompt));
    for (const due of carried) if (due.hasFinished) endJob(due, true);
    if (isWanted || !maySkip) return false;

    for (const { text, contextKey } of events)
      openclaw.runtime.system?.enqueueSystemEvent?.(text, { sessionKey, agentId, contextKey });
    return true;
  };

  /** @type {(context: HookContext) => Promise<boolean>} */
  const skipsIsolatedTurn = async ({ jobId, agentId }) => {
    const due = dueJobs.get(jobId);
    if (!due) return false;

    const isOurs = await runsHere(due, agentId, textOf(due.job));
    const hasTimedOut = dueJobs.get(jobId) !== due;
    return !isOurs || hasTimedOut;
  };

  followDueJobs(openclaw);
  openclaw.on(
    'before_agent_reply',
    async ({ cleanedBody }, context) => {
      // An older OpenClaw ignores eligibleTriggers.
      if (context.trigger === 'cron' && (await skipsIsolatedTurn(context))) return SKIP_ISOLATED;
      if (context.trigger === 'heartbeat' && (await skipsMainTurn(cleanedBody, context))) return SKIP;
    },
    { eligibleTriggers: ['cron', 'heartbeat'] },
  );
};
