// Implements types.d.ts. It is JavaScript that tsc checks, so that it installs from a checkout without a compiler.
// Each step runs `strata --json`, which finds the workspace or STRATA_URL, and makes every decision.
/** @import * as api from './types.js' */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, existsSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const RENEWALS_IN_LEASE = 4; // so that two may fail
const POLL_MS = 500;
const OUTAGE_MS_MAX = 60_000;
const DURATION_MS_MAX = 365 * 24 * 3600_000; // stands for infinity
const EVIDENCE_LENGTH_MAX = 1000; // it must fit on a command line

export class StrataError extends Error {
  name = this.constructor.name;

  /** @param {string} code @param {string} message @param {ErrorOptions} [options] */
  constructor(code, message, options) {
    super(message, options);
    this.code = code;
  }
}
export class InDoubt extends StrataError {}
export class ResultLost extends StrataError {}
export class LeaseLost extends StrataError {}
export class NothingHappened extends Error {
  name = 'NothingHappened';
  key = ''; // of the innermost once(); it proves nothing about an enclosing one
}

/** @param {unknown} error @param {string} code @returns {error is StrataError} */
const hasCode = (error, code) => error instanceof StrataError && error.code === code;
/** @type {(name: string, value?: string | number | null) => string[]} */
const option = (name, value) => (value === undefined || value === null ? [] : [`${name}=${value}`]);

/** @param {string} name @param {number} [ms] */
function duration(name, ms) {
  if (ms === undefined) return [];
  const bounded = Math.min(Math.max(ms, 0), DURATION_MS_MAX);
  return [`${name}=${Math.round(bounded)}ms`];
}

/**
 * Converting other values would hide mistakes: all objects would be the same "[object Object]".
 * @param {unknown[]} values
 */
function requireStrings(...values) {
  for (const value of values)
    if (typeof value !== 'string') throw new TypeError(`expected a string, not ${typeof value}`);
}

function currentDirectory() {
  try {
    return process.cwd();
  } catch {
    return ''; // it was removed
  }
}

/**
 * If this process died while it filled a pipe, the command would save half a text. So it reads a file.
 * @param {string} text
 */
function openInput(text) {
  const path = join(tmpdir(), `strata-${randomUUID()}`);
  try {
    writeFileSync(path, `${text}\n`, { flag: 'wx', mode: 0o600 });
    return openSync(path, 'r');
  } finally {
    rmSync(path, { force: true });
  }
}

/** @type {typeof api.call} */
export async function call(words, stdin = '') {
  return callIn(undefined, words, stdin);
}

/** @param {string | undefined} cwd @param {string[]} words @param {string} stdin */
async function callIn(cwd, words, stdin) {
  requireStrings(...words, stdin);
  const input = openInput(stdin);
  let stdout = '';
  let stderr = '';
  const ending = await new Promise((resolve, reject) => {
    const child = spawn('strata', ['--json', ...words], { cwd, stdio: [input, 'pipe', 'pipe'] });
    child.stdout?.setEncoding('utf8').on('data', text => (stdout += text));
    child.stderr?.setEncoding('utf8').on('data', text => (stderr += text));
    child.on('error', error => reject(new StrataError('io', `cannot run strata, which must be on the PATH: ${error}`)));
    child.on('close', (code, signal) => resolve(signal ?? code));
  }).finally(() => closeSync(input));

  const remarks = stderr.split('\n').filter(line => line.startsWith('{"schema_version"'));
  for (const remark of remarks) {
    const { warning, error } = JSON.parse(remark);
    if (warning) process.emitWarning(warning, 'StrataWarning');
    if (error) throw new StrataError(error.code, `${error.message}\n${error.hint}`.trim());
  }
  if (!stdout.endsWith('\n'))
    throw new StrataError('outcome_unknown', `strata ended with ${ending}, and gave no answer`);
  return JSON.parse(stdout).data;
}

/** The monotonic clock stops while the machine sleeps, and the wall clock can be set back. So both count. */
class Moment {
  #monotonic = performance.now();
  #wall = Date.now();

  ageMs() {
    return Math.max(performance.now() - this.#monotonic, Date.now() - this.#wall);
  }
}

class Lease {
  #loss = new AbortController();
  #directory = currentDirectory(); // it selects the workspace, and the caller may leave it
  lost = this.#loss.signal;

  /** @param {string} name @param {{token: number | null, lease_ms: number}} grant @param {Moment} askedAt */
  constructor(name, grant, askedAt) {
    this.name = name;
    this.token = grant.token;
    this.ms = grant.lease_ms;
    this.renewedAt = askedAt;
  }

  /** After the machine has slept, the caller's code may run before any timer. */
  get signal() {
    this.#noticeExpiry();
    return this.lost;
  }

  #noticeExpiry() {
    if (this.renewedAt.ageMs() >= this.ms)
      this.#loss.abort(new LeaseLost('lease_lost', `the lease on ${this.name} was not renewed in time`));
  }

  /** @param {string[]} words */
  async step(words, stdin = '') {
    const directory = existsSync(this.#directory) ? this.#directory : undefined;
    try {
      await callIn(directory, [...words, ...option('--token', this.token), '--', this.name], stdin);
    } catch (error) {
      if (!hasCode(error, 'conflict')) throw error;
      this.#loss.abort(new LeaseLost('lease_lost', error.message));
      throw this.lost.reason;
    }
  }

  /**
   * Only this process knows the outcome of the work, so it waits for the end of a short outage.
   * @param {string[]} words
   */
  async end(words, stdin = '') {
    const deadline = performance.now() + OUTAGE_MS_MAX;
    for (;;) {
      try {
        return await this.step(words, stdin);
      } catch (error) {
        if (!hasCode(error, 'unavailable') || performance.now() >= deadline) throw error;
      }
      await sleep(POLL_MS);
    }
  }

  /**
   * The lease expires without this step, so its failure need not hide the caller's own error.
   * @param {string[]} words
   */
  async tryEnd(words) {
    await this.step(words).catch(() => {});
  }

  /** @template T @param {string[]} renewal @param {() => Promise<T>} work */
  async renewDuring(renewal, work) {
    if (this.token === null) return work();

    const pauseMs = this.ms / RENEWALS_IN_LEASE;
    const ended = new AbortController();
    const renew = async () => {
      const askedAt = new Moment();
      await this.step(renewal);
      this.renewedAt = askedAt;
    };
    const keepRenewing = async () => {
      while (!this.lost.aborted) {
        await sleep(pauseMs, null, { signal: ended.signal });
        await renew().catch(() => {});
      }
    };
    // One long timer would not count the time for which the machine sleeps.
    const watchExpiry = async () => {
      while (!this.signal.aborted) {
        const leftMs = Math.max(this.ms - this.renewedAt.ageMs(), 0);
        await sleep(Math.min(leftMs, POLL_MS), null, { signal: ended.signal });
      }
    };

    // After a long wait, the age of the grant is unknown.
    if (this.renewedAt.ageMs() > pauseMs) await renew();
    void Promise.allSettled([keepRenewing(), watchExpiry()]);
    return work().finally(() => ended.abort());
  }
}

/** @type {typeof api.once} */
export async function once(key, effect, { params = '', waitMs = Infinity, leaseMs, flags = [] } = {}) {
  requireStrings(key);
  if (typeof effect !== 'function') throw new TypeError('once() needs a function that does the work when it is called');

  const words = ['op', 'begin', `--key=${key}`, '--params=-', '--retry', '--renewing', ...duration('--term', leaseMs)];
  const deadline = performance.now() + waitMs;
  let askedAt, begun;
  for (;;) {
    askedAt = new Moment();
    begun = await call([...words, ...flags], params);
    if (begun.answer !== 'in_progress' || performance.now() >= deadline) break;
    await awaitEnd(begun.operation.key, deadline);
  }

  const { answer, operation } = begun;
  if (answer === 'run') {
    const lease = new Lease(operation.key, begun, askedAt);
    const text = await lease.renewDuring(['op', 'renew', ...duration('--term', lease.ms)], () => run(lease, effect));
    return decode(key, text);
  }
  if (answer === 'in_doubt')
    throw new InDoubt(answer, `${key} may have happened: do not use another key; see \`strata pending\``);
  if (answer === 'pruned') {
    const advice = 'do not use another key; `strata op show` says whether it happened';
    throw new StrataError(answer, `${key} has ended earlier, and its result was pruned: ${advice}`);
  }
  if (answer !== 'replay')
    throw new StrataError(answer, `${key} was not run now (${answer}): do not use another key; see \`strata op show\``);
  if (operation.result_cut)
    throw new ResultLost('result_lost', `${key} has happened, but its result was too long to save`);
  return decode(key, operation.result);
}

/** @param {string} key @param {number} deadline */
async function awaitEnd(key, deadline) {
  while (performance.now() < deadline) {
    await sleep(POLL_MS);
    const { alive } = await call(['op', 'show', '--', key]);
    if (!alive) return;
  }
}

/**
 * The work is over, so its end must be recorded even if the text is refused for a secret.
 * @param {(text: string) => Promise<unknown>} record @param {string} text
 */
async function withoutSecret(record, text) {
  try {
    await record(text);
  } catch (error) {
    if (!hasCode(error, 'denied')) throw error;
    await record('not saved: it seems to have a secret');
  }
}

/** @param {Lease} lease @param {() => unknown} effect */
async function run(lease, effect) {
  await lease.step(['op', 'start']);
  let result;
  try {
    result = await effect();
  } catch (error) {
    if (error instanceof NothingHappened && ['', lease.name].includes(error.key)) {
      error.key = lease.name;
      await lease.end(['op', 'refuse', `--evidence=${String(error).slice(0, EVIDENCE_LENGTH_MAX)}`]);
    } else {
      await lease.tryEnd(['op', 'abandon']);
    }
    throw error;
  }

  const text = encode(result);
  try {
    await withoutSecret(saved => lease.end(['op', 'report', '--result=-'], saved), text);
  } catch (cause) {
    throw new InDoubt('in_doubt', `${lease.name} has run, but that could not be recorded: ${cause}`, { cause });
  }
  return text;
}

/**
 * The effect has happened, so even a result without a JSON form gets a text to report.
 * @param {unknown} result
 */
function encode(result) {
  try {
    return JSON.stringify(result) ?? '';
  } catch (error) {
    return `not saved: ${error}`;
  }
}

/** @param {string} key @param {string} text */
function decode(key, text) {
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    throw new ResultLost('result_lost', `${key} has happened, but its result is not JSON: ${text.slice(0, 200)}`);
  }
}

/** @param {Lease} lease @param {{title: string, data: string | null, checkpoint: string | null}} grant */
function taskOf(lease, grant) {
  const task = {
    id: lease.name,
    token: lease.token,
    get signal() {
      return lease.signal;
    },
    title: grant.title,
    data: grant.data,
    lastCheckpoint: grant.checkpoint,
    /** @param {string} text */
    async checkpoint(text) {
      requireStrings(text);
      await lease.step(['checkpoint', '--data=-'], text);
      task.lastCheckpoint = text;
    },
  };
  return task;
}

/** @type {typeof api.nextTask} */
export async function nextTask(work, { channel, waitMs, leaseMs, retryInMs } = {}) {
  const options = [...option('--channel', channel), ...duration('--wait', waitMs), ...duration('--term', leaseMs)];
  const askedAt = new Moment();
  let grant;
  try {
    grant = await call(['next', '--renewing', ...options]);
  } catch (error) {
    if (hasCode(error, 'timeout')) return false;
    throw error;
  }

  const lease = new Lease(String(grant.seq), grant, askedAt);
  let result;
  await lease.renewDuring(['renew', ...duration('--term', lease.ms)], async () => {
    try {
      result = await work(taskOf(lease, grant));
      lease.lost.throwIfAborted();
    } catch (error) {
      const fail = ['fail', '--reason=-', ...duration('--retry-in', retryInMs)];
      if (lease.lost.aborted) await lease.tryEnd(['release']);
      else await withoutSecret(saved => lease.step(fail, saved), String(error)).catch(() => {});
      throw error;
    }
  });
  try {
    await lease.end(['done', '--result=-'], typeof result === 'string' ? result : '');
  } catch (error) {
    // The claim of a cancelled task stays until its holder ends it.
    if (error instanceof LeaseLost) await lease.tryEnd(['release']);
    throw error;
  }
  return true;
}

/** @type {typeof api.addTask} */
export async function addTask(title, { data, key, channel, after = [], flags = [] } = {}) {
  requireStrings(key ?? '');
  const options = [...option('--key', key), ...option('--channel', channel), ...after.map(id => `--after=${id}`)];
  if (data !== undefined) options.push('--data=-');
  const literal = title.replace(/^@/, '@@'); // a single @ would name a file
  const { seq } = await call(['add', ...options, ...flags, '--', literal], data);
  return String(seq);
}

/** @type {typeof api.lock} */
export async function lock(name, work, { waitMs, leaseMs } = {}) {
  const options = [...duration('--wait', waitMs), ...duration('--ttl', leaseMs)];
  const askedAt = new Moment();
  const grant = await call(['lock', 'acquire', '--renewing', ...options, '--', name]);
  const lease = new Lease(name, grant, askedAt);
  let result;
  try {
    result = await lease.renewDuring(['lock', 'renew', ...duration('--ttl', lease.ms)], async () => work(lease));
  } catch (error) {
    await lease.tryEnd(['lock', 'release']);
    throw error;
  }
  await lease.end(['lock', 'release']);
  return result;
}

/** @type {typeof api.setFact} */
export async function setFact(entity, attribute, value) {
  requireStrings(value);
  await call(['fact', 'set', '--', entity, attribute, '-'], value);
}

/** @type {typeof api.getFact} */
export async function getFact(entity, attribute) {
  try {
    const { value } = await call(['fact', 'get', '--', entity, attribute]);
    return value;
  } catch (error) {
    if (hasCode(error, 'not_found')) return null;
    throw error;
  }
}
