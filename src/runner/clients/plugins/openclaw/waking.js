// Starts a run for an idle agent that has tasks or messages waiting.
import { agentsOf, hook } from './program.js';
import { asked, runs, wakingSession } from './runs.js';

const LOOK_MS = 5000; // between two looks for tasks and messages
const REMIND_MS = 10 * 60 * 1000; // until an agent is woken again for the same thing
const WAKES_MAX = 3; // for one thing: an agent that cannot do it must not spend tokens for ever

/**
 * @param {string} workspace
 * @param {string[]} agents
 * @returns {Promise<{wake?: boolean, skip_heartbeats?: boolean, waiting?: Record<string, string[]>}>}
 */
export const askWhatWaits = (workspace, agents) => hook('waiting', workspace, { agents }, { STRATA_DIR: workspace });

/**
 * The agent reads this as the user's words, so it quotes no other agent.
 * @param {string[]} things
 */
const wakingMessage = things =>
  `Strata: waiting for you: ${things.slice(0, 10).join(', ')}. ` +
  'Run `strata wait --wait 0s` and do what it gives you, until nothing is left. ' +
  'Nobody reads your answer: only the `message` tool reaches people.';

/**
 * @param {OpenClaw} openclaw
 * @param {string} workspace
 */
export const wakeAgents = (openclaw, workspace) => {
  /** @type {Map<string, Map<string, {count: number, atMs: number}>>} when and how often each thing has woken an agent */
  const told = new Map();
  // After a crash, OpenClaw refuses new turns in an interrupted session. So each start has its own.
  const startMs = Date.now();

  /** @type {(agent: string, things: string[]) => Promise<void>} */
  const wake = async (agent, things) => {
    const before = told.get(agent);
    const wakes = new Map(things.map(thing => [thing, before?.get(thing) ?? { count: 0, atMs: 0 }]));
    told.set(agent, wakes);

    const now = Date.now();
    const due = [...wakes].filter(([, { count, atMs }]) => count < WAKES_MAX && atMs + REMIND_MS < now);
    if (due.length === 0) return;

    const message = wakingMessage(due.map(([thing]) => thing));
    await openclaw.runtime.subagent.run({ sessionKey: wakingSession(agent, startMs), message, deliver: false });
    for (const [thing, { count }] of due) wakes.set(thing, { count: count + 1, atMs: now });
  };

  // A run that has ended may start no turn, so the service asks its question.
  const askAboutTasks = async () => {
    for (const [sessionKey, question] of asked) {
      const { message } = question;
      question.message = undefined;
      if (!message) continue;

      await openclaw.runtime.subagent.run({ sessionKey, message, deliver: false }).catch(error => {
        openclaw.logger.warn(`strata: cannot ask ${sessionKey} about its task: ${error}`);
        return question.giveUp();
      });
    }
  };

  const look = async () => {
    await askAboutTasks();
    const { wake: mayWake, waiting = {} } = await askWhatWaits(workspace, agentsOf(openclaw));
    if (!mayWake) return;

    for (const [agent, things] of Object.entries(waiting)) {
      const isBusy = [...runs.values()].some(run => run.agent === agent);
      if (isBusy) continue;

      await wake(agent, things).catch(error => openclaw.logger.warn(`strata: cannot wake ${agent}: ${error}`));
    }
  };

  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  const lookLater = () => {
    timer = setTimeout(async () => {
      await look().catch(error => openclaw.logger.warn(`strata: ${error}`));
      if (timer) lookLater();
    }, LOOK_MS).unref();
  };
  const stop = () => {
    clearTimeout(timer);
    timer = undefined;
  };
  openclaw.registerService({ id: 'strata', start: lookLater, stop });
};
