// Views whose texts, numbers and order must be those of the workspace.

import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { overlap, track } from './cases.js';
import { afterMixedRun, RUN, shop } from './run_story.js';
import { click, page, press, scene, sees, view } from './scene.js';
import { eventually, World } from './world.js';

const open = (w, hash) => page.goto(`${w.origin}/#${hash}`);

function importTasks(w, count, status) {
  const lines = Array.from({ length: count }, (_, n) => JSON.stringify({ id: `t-${n}`, title: `step ${n}.`, status }));
  writeFileSync(join(w.dir, 'plan.jsonl'), lines.join('\n'));
  w.read('import', '--format', 'beads', 'plan.jsonl');
}

export function texts() {
  scene('the editor of a conflict begins with each line once', async w => {
    const script = (port, host) => `#!/bin/sh\nport=${port}\necho one\necho two\necho three\nhost=${host}\n`;
    track(w, 'run.sh', script(1, 'old'));
    overlap(w, 'run.sh', script(1, 'old'), script(2, 'new'), script(3, 'old'));
    const merged = '#!/bin/sh\nport=2\nport=3\necho one\necho two\necho three\nhost=new';
    await eventually(async () => assert.equal((await page.inputValue('.own-text textarea')).trimEnd(), merged));

    const table = [
      ['a b c', ['A B c', 'X b c'], 'A X B c'],
      ['a b c', ['a c', 'a b c d'], 'a c d'],
      ['a b c', ['a n b c', 'a n b C'], 'a n b C'],
      ['a b c', ['a x y z', 'a b C'], 'a x y z C'],
      ['a', ['x', 'y', 'x'], 'x y'],
    ];
    const results = await page.evaluate(async rows => {
      const { mergeLines } = await import('/merge_lines.js');
      const lines = words => words.replaceAll(' ', '\n');
      return rows.map(([original, versions]) => mergeLines(lines(original), versions.map(lines)).join(' '));
    }, table);
    assert.deepEqual(
      results,
      table.map(row => row[2]),
    );
  });

  scene('the editor of a conflict in JSON begins with a valid value', async w => {
    track(w, 'a.json', '{\n  "host": "old"\n}\n');
    overlap(w, 'a.json', 'old', 'here', 'there');
    await press('Save this text');
    assert.match(JSON.parse(w.text('a.json')).host, /^t?here$/);
  });

  scene(
    'a task that has failed its check names its job, and not the merge queue',
    async w => {
      w.type('strata rules --check "test ! -e 1.txt"');
      w.add('build');
      w.attempt('crew', ...RUN);
      await sees('article .details', /Agent.*job-1/);
    },
    shop,
  );

  scene(
    'a diff is read again after a retry',
    async w => {
      const attempt = text => w.attempt('crew', 'run', '--attempts', '1', '--', 'sh', '-c', `echo ${text} >f; exit 1`);
      w.add('build');
      attempt('first');
      await open(w, 'task=1&diff=');
      await sees('.diff', 'first');
      await page.keyboard.press('Escape');
      w.read('reopen', '1');
      attempt('second');
      await open(w, 'task=1&diff=');
      await sees('.diff', 'second');

      w.read('reopen', '1');
      attempt('third');
      await sees('.diff', 'third');
    },
    shop,
  );

  scene(
    'the item of a failed task has the words of its client, and not its JSON',
    async w => {
      await click('.case-row', 'failed');
      await sees('article', 'is not installed');
      assert.doesNotMatch(await page.innerText('article'), /"type"/);
      assert.doesNotMatch(w.attempt('ann', 'pending').stdout, /"type"/);
      await click('article a', 'The transcript');
      await sees('dialog .steps', 'Prompt');
    },
    afterMixedRun,
  );

  scene('a folder whose files came and went does not say that nothing has changed', async w => {
    mkdirSync(join(w.dir, 'notes'));
    writeFileSync(join(w.dir, 'notes/a.md'), 'a\n');
    w.read('track', 'notes');
    rmSync(join(w.dir, 'notes/a.md'));
    await eventually(() => assert.ok(w.read('status') && w.read('track', '--shared').files[0].deleted));
    await open(w, 'folder=notes/');
    await sees('#file-page', /1 file deleted.*1 file changed and changed back, or came and went/);
    await click('.answer', 'Restore 1 file');
    await sees('#file-page .change', 'notes/a.md');
    assert.doesNotMatch(await page.innerText('#file-page'), /file deleted|Nothing has changed/);
  });
}

export function order() {
  scene('the history of a merged file is in the order of its times, with the current text on top', async w => {
    track(w, 'a.md', '1\n2\n3\n4\n5\n');
    const arrive = w.elsewhere(() => {
      track(w, 'a.md', '1\n2\n3\n4\n5\n');
      w.edit('theo', 'a.md', 'early\n2\n3\n4\n5\n');
    });
    w.edit('finn', 'a.md', '1\n2\n3\n4\nlate\n');
    arrive();
    await open(w, 'file=a.md&show=history');
    await sees('.change:nth-child(2)', 'early');
    await sees('.change:first-child', /Current.*late/);
  });

  scene(
    'what an offline machine sends takes its place by time [preload]',
    async w => {
      const arrive = w.elsewhere(() => {
        for (let n = 0; n < 14; n++) w.as('theo', 'fact', 'set', 'yesterday', `key${n}`, 'value');
      });
      w.minutesAgo = 0;
      w.add('today');
      await sees('#recent li', 'today');
      arrive();

      for (const list of ['#recent', '#timeline']) {
        await sees(`${list} li`, 'key13');
        const times = await page.$$eval(`${list} li time`, all => all.map(one => one.dateTime));
        assert.deepEqual(times, times.toSorted().toReversed());
        assert.match(await page.innerText(`${list} ol`), /today.*key13/s);
        await view('Timeline');
      }
    },
    () => new World(24 * 60),
  );
}

export function numbers() {
  scene('a review walks through all tasks of a long list, and the report keeps its place', async w => {
    importTasks(w, 60, 'open');
    for (let id = 1; id <= 60; id++) w.read('fail', String(id), '--reason', 'no');
    await open(w, 'report');
    const link = page.locator('dialog .task-link').nth(30);
    await link.scrollIntoViewIfNeeded();
    await page.evaluate(() => new Promise(requestAnimationFrame));
    const scrolled = () => page.$eval('dialog > div', box => box.scrollTop);
    const top = await scrolled();
    await link.dispatchEvent('click');
    await sees('.review-bar', '31 of 60');
    await page.keyboard.press('r');
    await eventually(async () => assert.equal(await scrolled(), top));
    assert.ok(top > 0);

    await page.locator('dialog .task-link').last().click();
    for (let place = 50; place < 60; place++) {
      await sees('.review-bar', `${place} of 60`);
      await page.keyboard.press('j');
    }
    await sees('.review-bar', '60 of 60');

    await page.keyboard.press('Escape');
    await open(w, 'needs');
    await eventually(async () => {
      await page.keyboard.press('j');
      assert.match(await page.innerText('article h3'), /#60 failed/);
    });
  });

  scene('an item counts all tasks that are stalled, also those that it does not list', async w => {
    importTasks(w, 136, 'open');
    w.read('pause');
    await sees('.case-row', '136 tasks: #1');
    await sees('article', 'and 106 more tasks');
    assert.doesNotMatch(await page.innerText('#needs'), /more item/);
    assert.match(await page.title(), /^\(136\)/);
  });
}

export function filters() {
  scene('filters ignore accents, take a part of a name, and outlast a reload', async w => {
    for (const file of ['Cafe\u0301 menu.md', 'Über.md', 'menus.md']) track(w, file, 'text\n');
    w.as('claude-7f', 'add', 'Résumé');
    w.add('other');

    await view('Files');
    for (const [typed, found] of [
      ['café', 'menu.md'],
      ['UBER', 'Über.md'],
    ]) {
      await page.getByLabel('Find a file').fill(typed);
      await sees('.tree > ul > li:only-child', found);
    }
    await page.reload();
    await sees('.tree > ul > li:only-child', 'Über.md');

    await view('Tasks');
    await page.getByLabel('Find a task').fill('resume');
    await sees('#ready li:only-child', 'Résumé');

    await view('Timeline');
    const filter = name => page.locator('#timeline').getByLabel(name);
    for (const [name, typed] of Object.entries({ Agent: 'Claude', Task: 'resum' })) {
      await filter(name).fill(typed);
      await sees('#timeline li:only-child', 'Résumé');
      await page.reload();
      await sees('#timeline li:only-child', 'Résumé');
      await click('#timeline button', 'Clear');
    }
    await filter('File').fill('menu');
    await click('#timeline .holds button', 'menus.md');
    await sees('#timeline li', 'menus.md');
    assert.doesNotMatch(await page.innerText('#timeline ol'), /menu\.md/);
    await click('#timeline button', 'Clear');
  });
}
