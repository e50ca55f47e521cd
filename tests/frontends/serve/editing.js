// Actions beside other writers, repeated actions, and undoing them.

import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { conflict, doubt, failed, review, track } from './cases.js';
import { RUN, shop } from './run_story.js';
import { click, page, press, scene, sees, view } from './scene.js';
import { eventually } from './world.js';

const field = name => page.locator('dialog').getByLabel(name, { exact: true });
const open = (w, hash) => page.goto(`${w.origin}/#${hash}`);
const undoButtons = () => page.locator('.answer', { hasText: 'Take it back' }).count();

/** Lets an agent write between the click and its request. */
async function clickTooLate(label, write) {
  await page.route('**/api/run', route => (write(), route.continue()), { times: 1 });
  await click('.answer', label);
  await sees('[role=alert]', 'This has changed since you saw it');
}

export function forms() {
  scene('a form asks if an agent has changed the same field, also after the draft was left', async w => {
    w.add('build', '--data', 'old');
    await open(w, 'task=1');
    await page.fill('dialog textarea[form=save]', 'mine');
    await field('Title').fill('built');
    await field('Title').fill('build');
    await page.keyboard.press('Escape');
    w.as('bob', 'update', '1', '--data', 'theirs', '--title', 'compile');

    await open(w, 'task=1');
    await sees('dialog .attention', /Description” has changed.*theirs/);
    assert.ok(await page.locator('#save .answer').isDisabled());
    await click('.more', 'Keep my text');
    await press('Save');
    assert.deepEqual([w.read('show', '1').title, w.read('show', '1').data], ['compile', 'mine']);

    await field('Title').fill('too late');
    await clickTooLate('Save', () => w.as('bob', 'update', '1', '--title', 'link'));
    await click('.more', 'Take the new text');
    assert.deepEqual([await field('Title').inputValue(), w.read('show', '1').title], ['link', 'link']);
  });

  scene('an action on an outdated view is refused: a task, a pause, a fact', async w => {
    w.add('build');
    await open(w, 'task=1');
    await clickTooLate('Cancel the task', () => w.as('bob', 'claim', '1'));
    assert.equal(w.read('show', '1').state, 'claimed');

    w.as('bob', 'pause', '--reason', 'lunch');
    await open(w, 'tasks');
    await clickTooLate('Resume', () => w.as('bob', 'pause', '--reason', 'main is broken'));
    assert.equal(w.read('status').pauses[0].reason, 'main is broken');

    w.as('bob', 'fact', 'set', 'api', 'port', '1');
    await open(w, 'fact=api&attribute=port');
    await clickTooLate('Remove the value', () => w.as('bob', 'fact', 'set', 'api', 'port', '2'));
    assert.equal(w.read('fact', 'get', 'api', 'port').value, '2');
  });
}

export function unseenWork() {
  scene('a restore is refused if an editor has saved meanwhile, and that save is not the operator’s', async w => {
    track(w, 'a.md', 'one\n');
    w.edit('bob', 'a.md', 'one\ntwo\n');
    await open(w, 'file=a.md&show=history');
    await clickTooLate('Restore this version', () => appendFileSync(join(w.dir, 'a.md'), 'unseen\n'));
    await sees('.change:first-child', /unseen/);
    assert.equal(w.text('a.md'), 'one\ntwo\nunseen\n');
    assert.doesNotMatch(w.attempt('ann', 'log', 'a.md').stdout, /by pat/);
  });

  scene('a deletion against an edit shows the last edit, and a further one stops the answer', async w => {
    mkdirSync(join(w.dir, 'notes'));
    writeFileSync(join(w.dir, 'notes/a.md'), 'one\n');
    writeFileSync(join(w.dir, 'notes/other.md'), 'other\n');
    w.read('track', 'notes');
    const merge = w.elsewhere(() => {
      mkdirSync(join(w.dir, 'notes'));
      w.read('track', 'notes');
      w.edit('theo', 'notes/a.md', 'one\ntwo\n');
    });
    rmSync(join(w.dir, 'notes/a.md'));
    await eventually(() => assert.ok(w.read('status') && w.read('track', '--shared').files[0].deleted));
    merge();
    await sees('article .change', 'two');
    await clickTooLate('Delete it everywhere', () => appendFileSync(join(w.dir, 'notes/a.md'), 'three\n'));
    assert.equal(w.text('notes/a.md'), 'one\ntwo\nthree\n');
  });

  scene(
    'an undo names a dependent task that has landed since its preview, and asks again',
    async w => {
      const land = (...words) => (w.add(...words), w.attempt('crew', ...RUN));
      land('base');
      land('second', '--after', '1');
      await open(w, 'task=1');
      await click('#undo button', 'Undo…');
      await page.getByLabel('Undo those landed tasks too').check();
      land('third', '--after', '1');
      await sees('#undo div', /^Landed, and depending on it.*third$/);
      assert.equal(await page.getByLabel('Undo those landed tasks too').isChecked(), false);
    },
    shop,
  );
}

export function repeats() {
  scene('a lost reply and a double click cause nothing twice', async w => {
    await open(w, 'add');
    await field('Title').fill('build');
    await page.route('**/api/run', route => route.fetch().then(() => route.abort()), { times: 1 });
    await click('.answer', 'Add');
    await sees('[role=alert]', 'it will not happen twice');
    await press('Add');
    await field('Title').fill('build');
    assert.equal(w.read('status').tasks.total, 1);
    await press('Add');
    assert.equal(w.read('status').tasks.total, 2);

    for (const port of ['8080', '9090']) w.as('bob', 'fact', 'set', 'api', 'port', port);
    await open(w, 'fact=api&attribute=port');
    await sees('.answer:not([aria-disabled])', 'Restore');
    await page.evaluate(() => {
      function clickAgain() {
        if (!document.querySelector('dialog .outcome .notice')) return;
        document.removeEventListener('drawn', clickAgain);
        [...document.querySelectorAll('dialog .answer')].find(one => one.textContent === 'Restore').click();
      }
      document.addEventListener('drawn', clickAgain);
    });
    await press('Restore');
    await sees('dialog .decide', /by pat.*current/);
    await sees('.answer:not([aria-disabled])', 'Restore');
    await sees('dialog .outcome', /Done.*--expect 9090/);
    assert.equal(w.read('history', 'api', 'port').events.length, 3);
  });
}

export function undoing() {
  scene('an undo is offered only where it brings back the earlier state', async w => {
    const plain = w.add('plain', '--for', 'bob', '--priority', '1');
    const { history, ...before } = w.read('show', plain);
    await open(w, `task=${plain}`);
    await press('Cancel the task');
    await press('Take it back');
    assert.deepEqual({ ...w.read('show', plain), history }, { ...before, history });

    const rule = w.add('brief', '--every', '0 7 * * *');
    const held = w.add('held');
    w.read('update', held, '--state', 'blocked');
    const steps = [
      [review(w, 'reviewed'), 'Accept'],
      [failed(w, 'retried'), 'Try again'],
      [failed(w, 'dropped'), 'Cancel the task'],
      [held, /Cancel/],
      [rule, 'Pause the rule'],
      [rule, 'Cancel the task'],
    ];
    await sees('nav a', 'Overview 4');
    for (const [id, label] of steps) {
      await open(w, `task=${id}`);
      await sees('dialog .kind', `#${id} `);
      await press(label, 'dialog');
      await sees('dialog .outcome', 'Done');
      assert.equal(await undoButtons(), 0, `${id} ${label}`);
    }
  });
}

export function deadEnds() {
  scene('facts: set, change, remove, members, and a conflict', async w => {
    w.read('count', 'builds', '+3');
    await view('Facts');
    await sees('#facts', /Counters.*builds 3/);
    await click('a', 'Set a fact');
    for (const [name, value] of Object.entries({ Entity: 'api', Attribute: 'port', Value: '-1' }))
      await page.locator('dialog').getByLabel(name).fill(value);
    await press('Set');
    await sees('dialog', 'current');
    await page.fill('dialog textarea', '@2');
    await press('Save');
    assert.equal(w.read('fact', 'get', 'api', 'port').value, '@2');
    await press('Remove the value');
    assert.equal(w.attempt('ann', 'fact', 'get', 'api', 'port').status, 1);

    w.read('fact', 'add', 'api', 'tags', 'old', '--link');
    await open(w, 'fact=api&attribute=tags');
    await field('New member').fill('new');
    await press('Add');
    await press('Remove old');
    assert.deepEqual(
      w.read('fact', 'get', 'api', 'tags').items.map(item => [item.value, item.link]),
      [['new', true]],
    );

    conflict(w, 'api', 'host', 'here', 'there');
    await open(w, 'fact=api&attribute=host');
    await press('build-box’s', 'dialog');
    assert.deepEqual([w.read('fact', 'get', 'api', 'host').value, w.read('pending').total], ['there', 0]);
  });

  scene('a task gains and loses a dependency, and Cancel names the tasks that it would start', async w => {
    for (const title of ['design', 'build']) w.add(title);
    await open(w, 'task=2');
    await field('The number of a task').fill('#1');
    await press('Wait for');
    assert.deepEqual(w.read('show', '2').depends, [1]);

    await open(w, 'task=1');
    await sees('.action', /1 task can start without it: #2 build.*Cancel the task/);
    w.read('fail', '1', '--reason', 'no');
    await open(w, 'needs');
    await sees('article .action', /1 task can start without it: #2 build.*Cancel the task/);

    await open(w, 'task=2');
    await press('Stop waiting for #1');
    assert.equal(w.read('show', '2').state, 'ready');
  });

  scene('on a phone, the outcome of an answer is on the screen', async w => {
    await page.setViewportSize({ width: 390, height: 500 });
    for (let n = 0; n < 8; n++) doubt(w, `refund-${n}`);
    await click('.case-row', 'refund-7');
    await page.fill('article textarea', 'not listed');
    await press(/It did not$/);
    await sees('.outcome', /Done.*strata op again refund-7/);
    const { y, height } = await page.locator('.outcome:not(:empty)').boundingBox();
    assert.ok(y >= 0 && y + height <= 500, `${y} + ${height}`);
    await click('.outcome button', 'Dismiss');
    assert.equal(await page.locator('.outcome:not(:empty)').count(), 0);
  });
}
