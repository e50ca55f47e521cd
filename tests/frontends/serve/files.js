// The view "Files", and the addresses of the views.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { assertAccessible, assertIntact, click, ODD, page, press, scene, sees, SHOWN, view } from './scene.js';
import { disagree, on, save, sharedFolder, sharedNotes } from './shared_notes.js';
import { eventually, World } from './world.js';

/** A phone shows the tree or a file, never both.
 * @param {number} width */
async function backToTree(width) {
  if (width < 760) await click('.path a', 'All files');
}

/** @param {World} w @param {number} width */
async function settleConflict(w, width) {
  await click('.tree-row', /plan.md1 conflict/);
  const sides = page.locator('.sides > div');
  await sees('.sides .around', 'Tell the ports');
  for (const [index, side] of ['Original.*on Monday', 'Bob on pi.*on Sunday', 'Ann on laptop.*on Friday'].entries()) {
    const text = RegExp(`${side.replace('.*', '.*Tell the ports.*')}.*Keep the old shop`, 's');
    assert.equal(await sides.filter({ hasText: text }).count(), 1, `side ${index}`);
  }
  await assertIntact('conflict');
  await assertAccessible();

  await press('Take pi’s');
  assert.deepEqual(w.text('plan.md').match(/Launch on \w+/g), ['Launch on Sunday']);
  await sides.first().waitFor({ state: 'detached' });
  await backToTree(width);
}

/** @param {World} w */
async function restoreFolder(w) {
  await click('.deletions', '2 deleted');
  await sees('.attention', /2 files deleted.*2026\/ju(ne|ly).md/);
  await assertIntact('folder');
  assert.ok(!existsSync(`${w.dir}/trips/2026/june.md`));

  await press('Restore 2 files');
  assert.equal(
    w.text('trips/2026/june.md') + w.text('trips/2026/july.md'),
    '# June\n\n- 14 crossings\n# July\n\n- 19 crossings\n',
  );
  await page.locator('.attention').waitFor({ state: 'detached' });
  assert.equal(w.read('pending').total, 0);
}

export function repairs() {
  for (const width of [1440, 390]) {
    scene(
      `files: a conflict is settled and a deleted folder restored, at ${width} pixels`,
      async w => {
        await page.setViewportSize({ width, height: 900 });
        disagree(w);
        await view('Files');
        await settleConflict(w, width);
        await restoreFolder(w);
      },
      sharedNotes,
    );
  }
}

/** @param {World} w */
async function readPlan(w) {
  await click('.file-name', 'plan.md');
  await sees('.document strong', 'first crossing');
  await sees('.document td', 'Lerwick');
  await click('.review-bar a', 'Blame');
  await sees('.blame li', /Bob on pi.*Launch on Sunday/);

  await click('.review-bar a', 'History');
  await page.reload();
  await sees('.change:first-child', /Edited by Bob on pi.*Current/);
  await assertAccessible();
  await click('.change a', 'View');
  await sees('.document', 'Launch on Monday');
  await page.goBack();
  await press('Restore this version');
  assert.match(w.text('plan.md'), /Launch on Monday/);
  await sees('.change:first-child', 'Edited by pat on laptop');
}

export function browsing() {
  scene(
    'files: what changed since yesterday, a text with its authors and versions, and what is missing [preload]',
    async w => {
      w.minutesAgo = 0;
      on(w, 'pi', 'sed -i s/Monday/Sunday/ plan.md && rm fares.json && strata sync');
      on(w, 'laptop', 'strata sync');
      await sees('#recent li', 'File fares.json deleted by Bob on pi');
      await click('#recent a', 'since yesterday');
      await sees('.line.added', '+ - Launch on Sunday');
      await sees('.line.removed', '- - Launch on Monday');
      assert.deepEqual((await page.locator('.file-name').allInnerTexts()).sort(), ['fares.json', 'plan.md']);
      assert.deepEqual(await page.locator('.tree-row:has(.recent) > .cut').allInnerTexts(), ['plan.md']);
      await readPlan(w);

      await click('.tree-row', /deploy.shleft out/);
      await sees('.attention', 'other file type');
      await click('.tree-row', /fares.jsondeleted/);
      await sees('.document', '"adult": 12');
      await press('Restore this file');
      assert.match(w.text('fares.json'), /"adult": 12/);
    },
    () => sharedNotes(4 * 24 * 60),
  );

  scene('files: names and contents stay text', async w => {
    const name = `${ODD.replace('/', '')} #&=%2F`;
    save(w, { [`-${name}/${name}.md`]: `${ODD}\n\n<script>alert(1)</script>\n${'W'.repeat(3000)}\n` });
    w.read('track', '.');
    for (const width of [1440, 390]) {
      await page.setViewportSize({ width, height: 900 });
      await view('Files');
      await page.getByLabel('Find a file').fill('<img');
      await sees('button.tree-row', SHOWN.replace('/', ''));
      await assertIntact('tree');
      await click('a.tree-row', SHOWN.replace('/', ''));
      for (const [tab, part] of Object.entries({ Text: '.document p', Blame: '.blame', History: '.change' })) {
        await click('.review-bar a', tab);
        await sees(part, '<script>alert(1)</script>');
        await assertIntact(tab);
      }
    }
  });
}

/** @param {World} w */
async function settleScript(w) {
  await click('.tree-row', /tide.sh1 conflict/);
  await sees('.script-diff', /echo 19.*- echo 20.*echo 21/s);
  assert.deepEqual(await page.locator('.sides .added').allInnerTexts(), ['+ echo dawn', '+ echo dusk']);
  assert.match(await page.inputValue('article textarea'), /^#![^#]*19\necho d\w+\necho d\w+\necho 21[^#]*$/);

  await click('.review-bar a', 'History');
  // The running server may receive the other save first, so either of the two can be the concurrent one.
  await sees('.change', 'concurrent');
  await press('Restore this version', '.change:has-text("echo dusk")');
  assert.match(w.text('tide.sh'), /echo 19\necho dusk\necho 21/);
}

export function wholeFolder() {
  scene(
    'files: after `share`, a script and a binary file have conflicts, a file is on hold, and one is left out',
    async w => {
      on(w, 'pi', 'sed -i s/20/dusk/ tide.sh && echo pi >>map.png && strata sync');
      on(w, 'laptop', `echo ghp_${'A1b2'.repeat(9)} >>login.md`);
      on(w, 'laptop', 'sed -i s/20/dawn/ tide.sh && echo laptop >>map.png && strata sync');
      await sees('.case-row', 'tide.sh');
      await sees('main > :first-child', /^Machines.*laptop.*pi/);
      await sees('#machines-summary .bad', /Blocked.*login.md/);
      await sees('.cases', /^Blocking work1login.md.*Can wait2/);

      await view('Files');
      await sees('.tree-row', /data1 left out/);
      await click('.tree-row', /login.mdneeds you/);
      await sees('.attention', /may have a secret.*line 2.*--allow-secret/);
      await settleScript(w);

      await click('.tree-row', /map.png1 conflict/);
      await sees('.sides p', /^A binary file, 9 bytes/);
      assert.equal(await page.locator('article textarea').count(), 0);
      await press('Take pi’s');
      assert.equal(w.text('map.png'), 'first\0pi\n');
    },
    sharedFolder,
  );
}

function manyFiles() {
  const w = new World();
  const paths = Array.from({ length: 5000 }, (_, n) => (n < 3000 ? `flat/note-${n}.md` : `deep/${n % 40}/day-${n}.md`));
  save(w, Object.fromEntries(paths.map(path => [path, `${path}\n`])));
  w.read('track', '.');
  return w;
}

export function largeTree() {
  scene(
    'files: with 5,000 of them, no step draws more than a few screens, and a search asks the server nothing',
    async () => {
      const assertSmall = async () => assert.ok((await page.locator('main *').count()) < 2500);
      await view('Files');
      await sees('#files', '5,000 shared files');
      await sees('#file-page .more', '4,980 more files');
      await click('.tree-row', 'flat');
      await sees('.tree .more', '2,900 more');
      await assertSmall();

      let lists = 0;
      page.on('request', request => (lists += Number(request.postData()?.includes('--shared') ?? 0)));
      for (const letter of 'day-4321') {
        await page.getByLabel('Find a file').press(letter);
        await assertSmall();
      }
      await click('a.tree-row', 'day-4321.md');
      await sees('.document', 'deep/1/day-4321.md');
      assert.equal(lists, 0);
    },
    manyFiles,
  );
}

export function addresses() {
  scene('each view has an address, and a sheet leaves the view as it is', async w => {
    w.add('build');
    await sees('#recent', 'Task 1 added');
    await sees('main > :first-child', /^Machines.*laptop.*Recent changes/);
    for (const name of ['Tasks', 'Files', 'Machines', 'Facts', 'Timeline']) {
      await view(name);
      await page.reload();
      await sees('nav [aria-current]', name);
      await eventually(async () => assert.deepEqual(await page.locator('main h2').allInnerTexts(), [name]));
    }

    await click('#timeline a', 'build');
    await sees('dialog h2', 'build');
    await page.keyboard.press('Escape');
    await page.waitForURL('**/#timeline');

    await page.goto('about:blank');
    await page.goto(`${w.origin}/#task=1`);
    await sees('dialog h2', 'build');
    await page.keyboard.press('Escape');
    await sees('#ready', 'build');
  });
}
