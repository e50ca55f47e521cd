// Each answer of "Needs you", given in the browser and checked on the command line.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { newPage, visit } from './browser.js';
import { approval, conflict, doubt, failed, overlap, review, silent, track } from './cases.js';
import { click, page, press, scene, sees } from './scene.js';
import { eventually, STRATA } from './world.js';

/** @param {string} title @param {string | RegExp} evidence @param {string | RegExp} label @param {string} [typed] */
async function answer(title, evidence, label, typed) {
  await click('.case-row', title);
  await sees('article', evidence);
  if (typed) await page.fill('article :is(textarea, input)', typed);
  await press(label);
  await page.locator('.case-row', { hasText: title }).waitFor({ state: 'detached' });
}

export function values() {
  scene('a conflict: take one value, or type a third', async w => {
    for (const name of ['port', 'owner']) conflict(w, 'api', name, '8080', '9090');
    await answer('api port', /theo on build-box · .*\d:\d\d9090/, 'build-box’s');
    await answer('api owner', '8080', 'Write', "@it's");
    await sees('.outcome', String.raw`--value '@@it'\''s'`);
    const [{ value, agent }] = w.read('fact', 'get', 'api', 'port').items;
    assert.deepEqual([value, agent, w.read('fact', 'get', 'api', 'owner').value], ['9090', 'pat', "@it's"]);
  });

  scene('a conflict of one name on two copies: the buttons differ, and a new value does not settle it', async w => {
    const merge = w.elsewhere(() => w.as('ann', 'fact', 'set', 'api', 'port', '1'));
    w.as('ann', 'fact', 'set', 'api', 'port', '2');
    merge();
    await sees('.answer', 'Take build-box’s');
    w.as('ann', '--dir', w.otherCopy, 'fact', 'set', 'api', 'port', 'third');
    merge();
    await click('.more', 'Show them');
    await sees('.versions', 'third');
  });

  scene('a conflict: a click on older values does not count', async w => {
    conflict(w, 'api', 'port', '1', '2');
    /** @param {import('playwright-core').Route} route */
    function changeFirst(route) {
      w.as('theo', '--dir', w.otherCopy, 'fact', 'set', 'api', 'port', 'newer');
      w.as('ann', 'merge-state', w.otherCopy);
      return route.continue();
    }
    await page.route('**/api/run', changeFirst, { times: 1 });
    await click('.answer', 'build-box’s');
    await sees('.settled', 'Your answer did not count');
    await click('.more', 'Show them');
    await answer('api port', 'newer', 'build-box’s');
  });

  scene('lines that went missing from a view: remove them', async w => {
    for (let n = 0; n < 30; n++) w.as('ann', 'fact', 'set', 'api', `key${n}`, 'value');
    w.as('ann', 'view', 'add', 'facts');
    writeFileSync(`${w.dir}/FACTS.md`, w.text('FACTS.md').replace(/.*key.*\n/g, ''));
    w.read('status');
    await answer('went missing', 'key1', 'Remove them');
    assert.equal(w.attempt('ann', 'fact', 'get', 'api', 'key1').status, 1);
  });

  scene('an overlap: take one version, or edit the result', async w => {
    for (const file of ['a.md', 'b.md']) {
      track(w, file, 'top\nstaging is emptied on Monday\nend\n');
      overlap(w, file, 'Monday', 'Friday', 'Sunday');
    }
    await sees('article mark', /^Friday$/);
    await answer('a.md', 'Sunday', 'laptop’s');
    await answer('b.md', 'Friday', 'Save this text', '- one\n- two');
    assert.deepEqual(
      [w.text('a.md'), w.text('b.md')],
      ['top\nstaging is emptied on Friday\nend\n', 'top\n- one\n- two\nend\n'],
    );
  });

  scene('a file with several conflicts has one row: answer one of them, and then the whole file', async w => {
    /** @param {string} word */
    const notes = word => ['one', 'two', 'three'].map(place => `${place} is <b>${word}</b>\nafter ${place}\n`).join('');
    track(w, 'a.md', notes('old'));
    overlap(w, 'a.md', notes('old'), notes('here'), notes('there'));
    await sees('.case-row', 'a.md has 3 conflicts');
    assert.equal(await page.locator('.case-row').count(), 1);
    const originals = [];
    for (const number of [1, 2, 3]) {
      await sees('.conflict', `Conflict ${number} of 3`);
      await sees('.sides', 'is <b>there</b>');
      originals.push(await page.innerText('.original .disputed'));
      await click('.conflict button', 'Next');
    }
    assert.deepEqual(originals.sort(), ['one is <b>old</b>', 'three is <b>old</b>', 'two is <b>old</b>']);

    await press('laptop’s');
    await sees('.case-row', 'a.md has 2 conflicts');
    await press('Keep the versions from build-box');
    await page.locator('.case-row').waitFor({ state: 'detached' });
    assert.deepEqual(
      w
        .text('a.md')
        .match(/\w*here/g)
        ?.sort(),
      ['here', 'there', 'there'],
    );
  });
}

export function operations() {
  scene('a doubt: each outcome, and only with evidence', async w => {
    for (const key of ['paid', 'lost', 'again']) doubt(w, key);
    await click('.answer', 'It happened');
    await page.locator('textarea:focus:invalid').waitFor();
    await answer('paid', './refund 2291 --amount 312.40', 'It happened', 'the bank lists it');
    await answer('lost', 'sending the refund', /It did not$/, 'not listed');
    await answer('again', 'juno', 'run it again', 'not listed');
    const { state, person, evidence } = w.read('op', 'show', 'paid');
    assert.deepEqual([state, person, evidence], ['committed', 'pat', 'the bank lists it']);
    assert.deepEqual(
      ['lost', 'again'].map(key => w.read('op', 'show', key).state),
      ['failed', 'proposed'],
    );
  });

  scene('an approval: approve by keyboard, without an undo; reject; type the copied command', async w => {
    for (const key of ['first', 'second', 'third']) approval(w, key);
    await sees('.case-row', 'third');
    await sees('.answer:not([aria-disabled])', 'Approve');
    for (const key of ['j', 'j', 'k', '1', 'Enter']) await page.keyboard.press(key);
    await sees('.outcome', 'strata op approve second');
    assert.deepEqual(
      ['first', 'second', 'third'].map(key => w.read('op', 'show', key).approved),
      [false, true, false],
    );
    assert.doesNotMatch(await page.innerText('.outcome'), /Take it back/);
    await answer('third', "./sql 'DROP TABLE legacy_fares'", 'Reject', 'too early');
    assert.equal(w.read('op', 'show', 'third').evidence, 'too early');
    await page.keyboard.press('c');
    await sees('.command', 'copied');
    w.type(await page.evaluate(() => navigator.clipboard.readText()));
    await sees('.settled', 'operation first approved');
  });
}

export function tasks() {
  scene('a failed task: retry, give away, cancel', async w => {
    const ids = ['lint', 'build', 'pack'].map(title => failed(w, title));
    w.add('ship', '--after', ids[2]);
    await eventually(async () => assert.match(await page.innerText('.case-row'), /pack.*blocks 1 task/s));
    await answer('lint', '2 of 31 checks failed', 'Try again');
    await answer('build', 'otto', 'Give to', 'lena');
    await answer('pack', 'ship', 'Cancel');
    assert.deepEqual(
      ids.map(id => w.read('show', id)).map(task => `${task.state} ${task.agent}`),
      ['ready ', 'ready lena', 'cancelled '],
    );
  });

  scene('a review and a silent agent, on a phone [preload]', async w => {
    await page.setViewportSize({ width: 390, height: 800 });
    const ids = [review(w, 'good'), review(w, 'poor'), silent(w, 'ravi', 'invoices'), silent(w, 'sam', 'taxes')];
    await answer('good', 'three dashboards', 'Accept');
    await answer('poor', 'lena', 'Send back', 'add a test');
    await answer('ravi', 'the layout is done', 'Release');
    await answer('sam', 'taxes', 'Keep waiting');
    assert.deepEqual(
      ids.map(id => w.read('show', id).state),
      ['done', 'ready', 'ready', 'claimed'],
    );
    assert.deepEqual([w.read('show', ids[0]).accepted_by, w.read('pending').total], ['pat', 0]);
  });
}

/** Two pages press their buttons. Their requests are held until an agent runs its command too.
 * @param {import('./world.js').World} w @param {(typeof page)[]} pages @param {string[]} labels @param {string[]} words */
async function race(w, pages, labels, words) {
  /** @type {import('playwright-core').Route[]} */
  const held = [];
  for (const [index, one] of pages.entries()) {
    await one.route('**/api/run', route => held.push(route));
    await click('.answer', labels[index], one);
  }
  await eventually(() => assert.equal(held.length, 2));
  const responses = pages.map(async one => (await one.waitForResponse('**/api/run')).ok());
  await Promise.all(held.map(route => route.continue()));
  const agent = once(execFile(STRATA, ['--agent', 'bob', ...words], w.options), 'exit').then(
    ([status]) => status === 0,
  );
  const won = await Promise.all([...responses, agent]);
  assert.equal(won.filter(Boolean).length, 1);
  for (const [index, one] of pages.entries()) {
    await one.unroute('**/api/run');
    if (won[index]) continue;
    await sees('.settled', won[2] ? /too late.* by bob/ : /too late.* by pat/, one);
    await click('.more', 'Next', one);
  }
  return won.indexOf(true);
}

export function races() {
  scene('two pages and an agent answer at once: one wins, and the others see how', async w => {
    const pages = [page, await newPage()];
    await visit(pages[1], w);
    conflict(w, 'api', 'port', '0', '1');
    const winner = await race(
      w,
      pages,
      ['laptop’s', 'build-box’s'],
      ['resolve', w.read('pending').cases[0].id, '--value', '2'],
    );
    assert.equal(w.read('fact', 'get', 'api', 'port').value, String(winner));
    const id = failed(w, 'build');
    const next = await race(w, pages, ['Cancel', 'Try again'], w.read('pending').cases[0].answers[0].argv);
    assert.equal(w.read('show', id).state, next === 0 ? 'cancelled' : 'ready');
    await pages[1].close();
  });
}

export function budgets() {
  scene('a budget that is nearly used up: raise it', async w => {
    w.as('ann', 'budget', 'set', 'ads', '100', 'EUR');
    w.attempt('ann', 'spend', 'ads', '80', '--key', 'a', '--', 'true');
    await answer('budget ads', '20 of 100 EUR left', 'Raise it', '250');
    await sees('#budgets', '170 of 250 EUR left');
  });
}
