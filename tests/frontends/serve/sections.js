// Agents, tasks, the timeline and facts.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { assertAccessible, click, page, press, scene, sees, view } from './scene.js';
import { story } from './story.js';
import { eventually, World } from './world.js';

/** @param {string} name */
const field = name => page.locator('dialog').getByLabel(name);

async function filterTimeline() {
  const entries = page.locator('#timeline li');
  for (const [label, value, each] of [
    ['Agent', 'ravi', 'by ravi'],
    ['Task', '4', 'Task 4 |refund|#4'],
    ['File', 'MEMORY.md', 'MEMORY'],
    ['Kind', 'lock', 'Lock staging'],
    ['Time', '10m', 'just now'],
  ]) {
    const input = page.locator('#timeline').getByLabel(label);
    await (['Kind', 'Time'].includes(label) ? input.selectOption(value) : input.fill(value));
    await eventually(async () =>
      assert.deepEqual(
        new Set((await entries.allInnerTexts()).map(line => RegExp(each).test(line))),
        new Set([true]),
        label,
      ),
    );
    await click('#timeline button', 'Clear');
  }
}

export function timeline() {
  scene('the timeline hides locks and internal messages unless asked', async w => {
    w.add('build');
    w.as('bob', 'claim', '1');
    w.as('ann', 'comment', '1', 'mind the gap');
    for (let n = 0; n < 16; n++) w.attempt('bob', 'lock', 'staging', '--', 'true');
    w.as('ann', 'send', 'bob', 'hello');
    await view('Timeline');
    await sees('#timeline li', 'hello');
    await sees('#timeline li', 'build');
    assert.doesNotMatch(await page.innerText('#timeline ol'), /staging|On task/);

    await page.getByLabel('Show locks and internal messages').check();
    await sees('#timeline li', 'Lock staging');
    await click('#timeline .more', 'Earlier');
    await sees('#timeline li', 'On task 1: mind the gap');
  });

  scene(
    'the timeline drops entries that become older than its filter [preload]',
    async w => {
      w.minutesAgo = 8;
      w.add('early');
      w.minutesAgo = 0;
      await view('Timeline');
      await page.locator('#timeline').getByLabel('Time').selectOption('10m');
      w.add('late');
      for (const title of ['late', 'early']) await sees('#timeline li', title);
      await page.evaluate(ms => void (Date.now = () => ms), Date.now() + 3 * 60000);
      w.add('last');
      await sees('#timeline li', 'last');
      assert.doesNotMatch(await page.innerText('#timeline ol'), /early/);
      await sees('#timeline li', 'late');
    },
    () => new World(20),
  );
}

export function fleet() {
  scene(
    'a fleet: its agents, a task, the timeline; contrast and labels [preload]',
    async w => {
      await sees('#agents li:first-child', /ravi.*no heartbeat for \d+ min.*Invoices/);
      await sees(
        '#agents li',
        /juno.*booking 2291 · for \d+ min.*holds payments\/refund.py.*waits for you: refund-2291/,
      );
      await sees('#agents li', /finn.*lock staging/);
      for (const colorScheme of /** @type {const} */ (['dark', 'light'])) {
        await page.emulateMedia({ colorScheme });
        await assertAccessible();
      }
      await view('Tasks');
      await sees('#waiting li', /End-to-end.*waits for you/);
      await assertAccessible();
      w.add('just now');
      await view('Timeline');
      await filterTimeline();
      await click('#timeline a', 'refund-2291');
      await sees('dialog', 'POST /v1/refunds');
      await click('dialog a', '#4');
      for (const part of [
        'partial ones are next',
        'payments/refund.py',
        'refund-2291 in doubt',
        'get a credit',
        'staging is mine',
        'claimed by juno',
      ])
        await sees('dialog', part);
      await assertAccessible();
    },
    story,
  );
}

export function planning() {
  scene('tasks: add, edit, assign, comment, cancel, reorder', async w => {
    for (const title of ['one', 'two', 'three']) w.add(title);
    await view('Tasks');
    await click('a', 'Add a task');
    await field('Title').fill('--four');
    await field('After').fill('#1, 2');
    await press('Add', 'dialog');
    await page.keyboard.press('Escape');
    await click('#waiting a', '--four');
    await field('Title').fill('last');
    await field('For').fill('bob');
    w.as('bob', 'update', '4', '--priority', '1');
    await press('Save');
    await field('Your comment').fill('not needed');
    await press('Comment');
    await press('Cancel the task');
    const { title, agent, priority, depends, state, comments } = w.read('show', '4');
    assert.deepEqual(
      [title, agent, priority, depends, state, comments[0].author],
      ['last', 'bob', 1, [1, 2], 'cancelled', 'pat'],
    );
    await page.keyboard.press('Escape');
    await page.dragAndDrop('#ready li:last-child', '#ready li:first-child');
    await sees('#ready', /three.*one.*two/);
    await page.press('#ready a', 'Alt+ArrowDown');
    await sees('#ready', /one.*three.*two/);
    await sees(':focus', 'three');
    assert.match(w.attempt('ann', 'ready').stdout, /one.*three.*two/s);
  });

  scene('the graph has a part between its group and what the group waits for', async w => {
    w.add('form', '--parent', w.add('login', '--group', '--after', w.add('design')));
    await page.keyboard.press('g');
    await sees('.node', 'form');
    const titles = await page.$$eval('a.node', nodes =>
      nodes.sort((a, b) => a.getBoundingClientRect().x - b.getBoundingClientRect().x).map(node => node.textContent),
    );
    assert.match(titles.join(), /design.*form.*login/);
  });

  scene('the graph of 1,000 tasks shows one chain, without finished tasks', async w => {
    const lines = Array.from({ length: 1000 }, (_, n) =>
      JSON.stringify({
        id: `t-${n}`,
        title: `step ${n}.`,
        status: n < 3 ? 'closed' : 'open',
        dependencies: n > 0 ? [{ issue_id: `t-${n}`, depends_on_id: `t-${(n - 1) >> 1}`, type: 'blocks' }] : [],
      }),
    );
    writeFileSync(`${w.dir}/plan.jsonl`, lines.join('\n'));
    w.as('ann', 'import', '--format', 'beads', 'plan.jsonl');
    await view('Tasks');
    await sees('#tasks', '997 to do, 3 finished');
    await page.keyboard.press('g');
    await sees('#tasks', 'The nearest 16 tasks');
    await page.getByLabel('Find a task').fill('step 511.');
    await sees('.node[aria-current]', 'step 511.');
    assert.deepEqual(
      await page.locator('.node .clamp').allInnerTexts(),
      [511, 255, 127, 63, 31, 15, 7, 3].map(n => `step ${n}.`),
    );
    await click('.node', 'step 255.');
    await sees('.node', 'step 512.');
  });
}

export function past() {
  scene('facts: search, history, restore', async w => {
    for (const port of ['8080', '9090']) w.as('bob', 'fact', 'set', 'api', 'port', port);
    w.as('bob', 'fact', 'set', 'api', 'host', 'ferry');
    await view('Facts');
    await page.getByLabel('Search').fill('9090');
    await click('.facts li:only-child', '9090');
    await press('Restore', 'dialog');
    assert.equal(w.read('fact', 'get', 'api', 'port').value, '8080');
  });
}
