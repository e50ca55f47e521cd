// The run, the stalled tasks and the report, which all come from one diagnosis.

import assert from 'node:assert/strict';
import { afterMixedRun, duringRun, RUN, shop } from './run_story.js';
import { assertAccessible, click, page, press, scene, sees, view } from './scene.js';
import { eventually } from './world.js';

/** @param {string} selector */
const count = selector => page.locator(selector).count();

async function assertRunComesFirst() {
  for (const width of [390, 1440]) {
    await page.setViewportSize({ width, height: 800 });
    await eventually(async () => {
      const run = await page.locator('#run').boundingBox();
      const item = await page.locator('.case-row').first().boundingBox();
      assert.ok(run && item && run.y < item.y && item.y + item.height < 800, `at ${width}`);
      assert.ok(run.x + run.width <= width);
    });
  }
}

/** @param {import('./world.js').World} w */
async function readReport(w) {
  const { causes } = w.read('report').previous;
  await click('#run a', 'Open the report');
  await sees('dialog .ending', 'started no task');
  await sees('.report-list', /Done.*season tickets.*Added season tickets to fares.py/);
  await sees('.report-list', /Worth a look.*Task 1 landed without a check.*Task 2 changed no code/);
  await sees('.report-list', /Failed.*images.*strata reopen 3/);
  for (const { heading, tasks } of causes) await sees('.report-list', RegExp(`${heading}.*${tasks[0].title}`));
  await sees('dialog .details', 'Cost0.75 USD');

  const numbers = await page.locator('.report-list .task-link .soft').allInnerTexts();
  assert.deepEqual(numbers.sort(), ['#1', '#2', '#3', '#4', '#5']);
  await assertAccessible();
}

export function runs() {
  scene(
    'the first screen has the last run, then what needs you; an idle run does not hide it',
    async w => {
      await sees('#run', /Last run.*2 tasks done, 1 failed.*2 unfinished in the workspace.*0.75 USD in total/);
      await sees('#run .ending', w.read('status').run.text);
      await sees('.case-row', 'Drop the old orders table');
      assert.match(await page.title(), /^\(2\)/);
      await assertRunComesFirst();
      await assertAccessible();
      await view('Timeline');
      await sees('#timeline li', 'Task 1 submitted to the merge queue');
      await view('Overview');

      w.attempt('crew', ...RUN);
      await sees('#run', /Previous run.*2 tasks done.*started no task/);
      await readReport(w);

      await click('dialog a', 'Resize the images');
      await click('dialog .by-hand .command', 'strata done 3');
      await sees('dialog .command', 'copied');
      assert.equal(await page.evaluate(() => navigator.clipboard.readText()), 'strata done 3 --reopen');
    },
    afterMixedRun,
  );

  scene(
    'an active run shows its progress and its cost so far',
    async w => {
      w.add('Sell tickets');
      w.add('Load test', '--after', '1');
      await duringRun(w, () => sees('#run', /Active run.*1 task done.*1 unfinished.*0.25 USD so far/));
      await sees('#run', /Last run.*2 tasks done0.50 USD in total/);

      let reports = 0;
      page.on('request', request => (reports += Number(request.postData()?.includes('["report"') ?? 0)));
      for (const value of ['one', 'two']) {
        w.read('fact', 'set', 'api', 'port', value);
        w.as('bob', 'beat', value);
        await sees('#agents', RegExp(`bob.*${value}`));
      }
      assert.equal(reports, 0, 'a fact changes no report');
    },
    shop,
  );
}

export function runFigures() {
  scene(
    'the run has its cancelled tasks and what is set aside, and its neighbouring parts differ in colour',
    async w => {
      w.type('strata budget set llm 5 USD');
      w.add('Load test');
      for (const title of ['Unwanted', 'Drop the table']) w.add(title, '--after', '1');
      await duringRun(w, async () => {
        await sees('#run', 'Active run');
        w.read('cancel', '2');
        w.read('update', '3', '--state', 'held');
        w.attempt('ann', 'spend', 'llm', '--up-to', '0.40', '--key', 'ad', '--', 'true');
      });
      w.add('Print tickets');
      w.read('pause');
      await sees('#run .totals', /1 task done, 1 cancelled.*2 unfinished.*so far0.40 USD still set aside/);
      await sees('.progress-legend', /Cancelled 1On hold 1Paused 1/);
      const fills = await page.$$eval('.progress span', all => all.map(one => getComputedStyle(one).background));
      assert.equal(new Set(fills).size, 4);

      await click('#run a', 'Open the report');
      await sees('dialog .details', 'Still set aside0.40 USD');
    },
    shop,
  );
}

export function holds() {
  scene('a silent agent whose lease ends soon comes last, and is not counted [preload]', async w => {
    w.minutesAgo = 5;
    w.as('bob', 'claim', w.add('Paint the boat'));
    w.add('Launch it', '--after', '1');
    w.read('update', w.add('Drop the table'), '--state', 'held');
    await sees('.cases', /^Can wait2#3 Drop the table.*bob is silent/);
    assert.match(await page.title(), /^\(1\)/);
  });

  scene('a hold that ends elsewhere keeps its card, and only one that blocks a task is blocking work', async w => {
    for (const title of ['Drop the table', 'Rename it']) w.read('update', w.add(title), '--state', 'held');
    w.add('Switch off', '--after', '2');
    await sees('.cases', /Blocking work1#2 Rename it.*Can wait1#1 Drop the table/);
    await click('.case-row', 'Rename it');
    await page.keyboard.press('1');

    w.read('update', '2', '--state', 'open');
    await sees('article', /#2 Rename it.*This no longer needs you. Task 2 is now ready/);
    await page.keyboard.press('1');
    assert.equal(await count('article .answer'), 0);
    await click('article .more', 'Next');
    await sees('article', /#1 Drop the table.*Let agents take it/);
  });

  scene('a step of a hold is refused if an agent has claimed the task meanwhile', async w => {
    w.read('update', w.add('Drop the table'), '--state', 'held');
    await sees('article', 'Drop the table');

    // The dashboard stays behind.
    /** @type {PromiseWithResolvers<void>} */
    const { promise: mayCatchUp, resolve: catchUp } = Promise.withResolvers();
    await page.route('**/api/read', async route => {
      if (route.request().postData()?.includes('["status"')) await mayCatchUp;
      await route.continue();
    });
    w.read('update', '1', '--state', 'open');
    w.as('bob', 'claim', '1');
    await click('article .answer', 'Cancel it');
    await sees('article .notice', 'This has changed since you saw it, so nothing was done.');
    catchUp();
    await sees('article', 'Your answer came too late');
    await page.unrouteAll({ behavior: 'wait' });
    assert.equal(w.read('show', '1').state, 'claimed');
  });
}

export function stalledTasks() {
  scene('a stalled task needs you, and its steps are buttons or commands', async w => {
    await sees('#needs', 'Nothing needs you');
    assert.equal(await count('#run'), 0);

    w.read('update', w.add('Drop the table'), '--state', 'held');
    w.add('Switch off', '--after', '1');
    await sees('nav a', 'Overview 1');
    await sees('article .by-hand', 'strata done 1 --no-code');
    assert.match(await page.title(), /^\(1\)/);
    assert.doesNotMatch(await page.innerText('#needs'), /Nothing/);

    await view('Tasks');
    await click('#waiting a', 'Switch off');
    await sees('dialog .why', w.read('show', '2').diagnosis.why);
    await page.click('#sheet-answers a');
    await sees('dialog h2', 'Drop the table');
    await sees('#sheet-answers .action', 'strata update 1 --state open');
    assert.equal(await count('dialog .action:has-text("strata cancel 1")'), 1);
    await page.keyboard.press('Escape');

    await view('Overview');
    await press('', 'article .action:has-text("--state open")');
    await sees('#needs', 'No agent is active here, and 1 task could start');
    assert.equal(w.read('show', '1').state, 'ready');
  });

  scene('tasks that one step moves form one item; a step takes a text', async w => {
    for (const title of ['one', 'two']) w.add(title);
    w.read('pause');
    await sees('.case-row', '2 tasks: #1, #2');
    await press('', 'article');
    assert.deepEqual(w.read('status').pauses, []);

    w.add('login', '--group');
    w.read('cancel', '1');
    w.read('cancel', '2');
    await sees('.case-row', 'login');
    await click('.case-row', 'login');
    await page.locator('article').getByLabel('Title').fill('@form');
    await press('', 'article .action:has(input)');
    assert.deepEqual([w.read('show', '4').title, w.read('show', '4').parent], ['@form', 3]);
  });

  scene(
    'a step raises the budget that has stopped a run; its item stays while the limit is too low',
    async w => {
      w.type('strata budget set llm 0.25 USD');
      for (const title of ['Sell tickets', 'Print tickets']) w.add(title);
      w.attempt('crew', ...RUN, '--budget', 'llm');
      await click('.case-row', '#2 Print tickets');
      await page.getByLabel('New total limit (now 0.25 USD)').fill('0.1');
      await press('Set a higher limit for the next run', 'article');
      await sees('article', /#2 Print tickets.*still needs you/);
      await sees('.case-row', '#2 Print tickets');

      await page.getByLabel('New total limit (now 0.10 USD)').fill('5');
      await press('Set a higher limit for the next run', 'article');
      await sees('#budgets', '4.75 of 5 USD');
      await sees('#needs', '1 task could start');
    },
    shop,
  );

  scene('the board names states as `list` does, and a finished task blocks nothing', async w => {
    w.add('design');
    w.add('build', '--after', '1');
    w.add('check', '--review');
    for (const id of ['1', '3']) {
      w.as('bob', 'claim', id);
      w.as('bob', 'done', id);
    }
    await view('Tasks');
    await sees('#stopped h3', w.read('show', '3').state);
    assert.doesNotMatch(await page.innerText('#tasks'), /stopped|in work/i);

    await click('#closed a', 'design');
    await sees('dialog .details', /Needed by.*build/);
    assert.doesNotMatch(await page.innerText('dialog'), /Blocks|Holds up/);
  });
}
