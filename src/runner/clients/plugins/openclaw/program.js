// Written by `strata init --agents`. It passes the events of OpenClaw to `strata hook`.
import { execFile, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/**
 * OpenClaw may load a plugin several times in one process, and give each copy some of the events.
 * @template T
 * @param {string} name
 * @param {T} initial
 * @returns {T}
 */
export const stateOfProcess = (name, initial) => {
  /** @type {any} */
  const globals = globalThis;
  return (globals[Symbol.for(name)] ??= initial);
};

/** @type {(openclaw: OpenClaw) => Settings} */
export const settingsOf = openclaw => openclaw.runtime?.config?.current?.() ?? openclaw.config ?? {};

/** @type {(openclaw: OpenClaw) => string[]} */
export const agentsOf = openclaw => {
  const agents = Object.keys(settingsOf(openclaw).agents?.entries ?? {}).map(id => id.toLowerCase());
  return agents.length > 0 ? agents : ['main'];
};

/**
 * Another program may have the name `strata`, so its output need not be JSON.
 * @param {string} text
 * @returns {Record<string, any>}
 */
const parseAnswer = text => {
  try {
    return { ...JSON.parse(text) };
  } catch {
    return {};
  }
};

/**
 * Calls a hook. After any failure, the answer is empty.
 * @param {string} name
 * @param {string} dir
 * @param {object} input
 * @param {Record<string, string>} [variables]
 * @returns {Promise<Record<string, any>>}
 */
export const hook = (name, dir, input, variables) =>
  new Promise(resolve => {
    const options = { cwd: dir, env: { ...process.env, ...variables } };
    const child = execFile('strata', ['hook', name, '--client', 'openclaw'], options, (error, out, err) => {
      if (error) return resolve(error.code === 2 && err.startsWith('Strata:') ? { refusal: err } : {});

      const answer = parseAnswer(out);
      const more = answer.hookSpecificOutput;
      resolve({ ...answer, text: answer.reason ?? more?.additionalContext, input: more?.updatedInput });
    });
    child.stdin?.on('error', () => {}).end(JSON.stringify(input));
  }).catch(() => ({})); // some failures to start are thrown

/**
 * @typedef {object} Turn
 * @property {Promise<{run?: boolean, note?: string}>} answer empty after any failure
 * @property {(isDone: boolean) => void} end
 */

/**
 * Starts `strata hook turn`, which holds a run of the job until it is ended, or until the Gateway dies.
 * @param {string} workspace
 * @param {object} input see hook_turn.c
 * @returns {Turn}
 */
export const startTurn = (workspace, input) => {
  try {
    const env = { ...process.env, STRATA_DIR: workspace };
    const words = ['hook', 'turn', '--client', 'openclaw'];
    const child = spawn('strata', words, { cwd: workspace, env, stdio: ['pipe', 'pipe', 'ignore'] });
    const line = new Promise(resolve => {
      child.on('error', () => resolve(''));
      createInterface({ input: child.stdout })
        .on('line', resolve)
        .on('close', () => resolve(''));
    });
    child.stdin.on('error', () => {}).write(JSON.stringify(input));
    return { answer: line.then(parseAnswer), end: isDone => void child.stdin.end(isDone ? 'done\n' : '') };
  } catch {
    return { answer: Promise.resolve({}), end: () => {} };
  }
};
