// uses_module.mjs STORY - uses the installed module, for test_modules.py. uses_module.py has the same stories.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import timers, { setTimeout as sleep } from 'node:timers/promises';
import * as strata from 'strata-coord-client';

const ODD_TEXTS = ['@file', '-', '--json', 'é😀\n', ''];
const RECEIPT = 'r'.repeat(100_000); // more than a pipe holds
const LEASE_MS = 400_000;
const SPEEDUP = 100;

const throwing = (error: Error) => () => Promise.reject(error);
const never = throwing(new Error('it ran again'));

function send(key: string) {
  appendFileSync(`${process.env.MARKS}/${key}`, 'sent\n');
  if (process.env.KILL_AT === 'effect') {
    appendFileSync(`${process.env.MARKS}/killed`, '');
    process.kill(process.pid, 'SIGKILL');
  }
  return RECEIPT;
}

async function worker() {
  try {
    await strata.nextTask(async task => {
      console.log(task.lastCheckpoint ?? 'new');
      await task.checkpoint('prepared');
      const sendOnce = () => strata.once(task.title, () => send(task.title));
      const receipt: string = await strata.lock('mailer', sendOnce, { waitMs: 50_000 });
      assert.equal(receipt, RECEIPT);
    });
  } catch (error) {
    if (!(error instanceof strata.InDoubt)) throw error;
  }
}

async function operations() {
  assert.deepEqual(await strata.once('-a', () => ODD_TEXTS, { params: '@x' }), ODD_TEXTS);
  assert.deepEqual(await strata.once('-a', never, { params: '@x' }), ODD_TEXTS);
  await assert.rejects(strata.once('-a', never), { code: 'mismatch' });

  await assert.rejects(strata.once('b', throwing(new Error('reset'))), /reset/);
  await assert.rejects(strata.once('b', never, { waitMs: 0 }), strata.InDoubt);

  const inner = () => strata.once('inner', throwing(new strata.NothingHappened('busy')));
  await assert.rejects(strata.once('outer', inner), strata.NothingHappened);
  assert.equal(await strata.once('inner', () => {}), undefined);
  await assert.rejects(strata.once('outer', never), strata.InDoubt);

  assert.equal((await strata.once('long', () => 'x'.repeat(200_000))).length, 200_000);
  await assert.rejects(strata.once('long', never), /ResultLost.*too long/);
  for (const effect of [() => 1n, never]) await assert.rejects(strata.once('odd', effect), /ResultLost.*not JSON/);

  async function slow() {
    await assert.rejects(strata.once('shared', never, { waitMs: 0 }), { code: 'in_progress' });
    return randomUUID();
  }
  const results = await Promise.all([1, 2, 3].map(() => strata.once('shared', slow)));
  assert.equal(new Set(results).size, 1);
}

async function tasksAndFacts() {
  assert.equal(await strata.getFact('-api', 'note'), null);
  for (const text of ODD_TEXTS) {
    await strata.setFact('-api', 'note', text);
    assert.equal(await strata.getFact('-api', 'note'), text);
  }

  const first = await strata.addTask('@first', { data: '-', key: 'k', channel: 'mail' });
  assert.equal(await strata.addTask('@first', { key: 'k' }), first);
  const second = await strata.addTask('--second', { after: [first] });
  async function work(task: strata.Task) {
    assert.deepEqual([task.id, task.title, task.data], [first, '@first', '-']);
    assert.equal(await strata.nextTask(never), false);
    return 'sent';
  }
  assert.equal(await strata.nextTask(work, { channel: 'mail' }), true);
  assert.equal((await strata.call(['show', first])).result, 'sent');

  await assert.rejects(strata.nextTask(throwing(new Error('again')), { retryInMs: 1 }), /again/);
  const breakUnderLock = () => strata.lock('db', throwing(new Error('broken')));
  await assert.rejects(strata.nextTask(breakUnderLock, { waitMs: 50_000 }), /broken/);
  const { state, reason } = await strata.call(['show', second]);
  assert.deepEqual([state, reason], ['failed', 'Error: broken']);
  assert.deepEqual(await strata.call(['lock', 'list']), []);
}

async function surprises() {
  for (const wrong of [undefined, {}] as never[]) {
    await assert.rejects(strata.once(wrong, never), TypeError);
    await assert.rejects(strata.once('a', wrong), TypeError);
    await assert.rejects(strata.setFact('api', 'port', wrong), TypeError);
  }
  await assert.rejects(strata.once('a', never, { params: {} as never }), TypeError);
  assert.deepEqual(await strata.call(['op', 'list']), []);

  const home = process.cwd();
  await strata.addTask('move');
  const move = () => strata.once('move', () => process.chdir('/'));
  await strata.nextTask(() => strata.lock('db', move, { waitMs: Infinity }), { waitMs: -1 });
  process.chdir(home);

  await strata.addTask('cancelled');
  const cancel = (task: strata.Task) => strata.call(['cancel', task.id]);
  await assert.rejects(strata.nextTask(cancel), /LeaseLost.*cancelled/);
  assert.equal((await strata.call(['status'])).tasks.claimed, 0);

  await strata.call(['op', 'prune', '--older-than=0']);
  await assert.rejects(strata.once('move', never), /ended earlier/);
}

// A slow machine must not end a lease. So pauses shrink now, but the clock hurries only when the test says so.
function speedUpTime() {
  const realSleep = timers.setTimeout;
  const realClock = performance.now.bind(performance);
  let calmAt = realClock();

  performance.now = () => {
    const now = realClock();
    if (!existsSync(`${process.env.MARKS}/hurry`)) calmAt = now;
    return calmAt + (now - calmAt) * SPEEDUP;
  };
  timers.setTimeout = (ms = 0, value, options) => {
    assert.ok(ms < LEASE_MS);
    return realSleep(ms / SPEEDUP, value, options);
  };
  syncBuiltinESMExports();
}

async function awaitLoss() {
  speedUpTime();
  const options = { leaseMs: LEASE_MS };
  async function effect(task: strata.Task) {
    send('slow');
    for (;;) {
      task.signal.throwIfAborted();
      await sleep(50 * SPEEDUP);
    }
  }
  const work = (task: strata.Task) =>
    strata.lock('db', () => strata.once('slow', () => effect(task), options), options);
  await assert.rejects(strata.nextTask(work, options), new RegExp(`LeaseLost.*${process.env.LOSS}`));
}

/** While a machine sleeps, only its wall clock goes on. */
async function sleeps() {
  const sleepThroughLease = () => {
    const wokenAt = Date.now() + LEASE_MS + 1000;
    Date.now = () => wokenAt;
  };
  async function looks(task: strata.Task) {
    assert.ok(!task.signal.aborted);
    sleepThroughLease();
    task.signal.throwIfAborted();
  }
  async function listens({ signal }: strata.Lease) {
    sleepThroughLease();
    await assert.rejects(sleep(LEASE_MS, null, { signal }), { name: 'AbortError' });
  }
  await assert.rejects(strata.nextTask(looks, { leaseMs: LEASE_MS }), /LeaseLost.*not renewed in time/);
  await strata.lock('db', listens, { leaseMs: LEASE_MS });
}

/** The workspace has a remote, so its screen refuses the result. */
async function secret() {
  const token = `ghp_${'A1b2'.repeat(9)}`;
  assert.equal(await strata.once('rotate', () => token), token);
  await assert.rejects(strata.once('rotate', never), /ResultLost.*secret/);
  await assert.rejects(strata.addTask('deploy', { data: token }), /looks like/);
}

const stories = {
  worker,
  secret,
  operations,
  surprises,
  sleeps,
  tasks_and_facts: tasksAndFacts,
  await_loss: awaitLoss,
};
await stories[process.argv[2] as keyof typeof stories]();
