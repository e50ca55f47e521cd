// Taking back one author's changes, and a single change.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { assertAccessible, assertIntact, click, page, press, scene, sees, view } from './scene.js';
import { on, sharedNotes } from './shared_notes.js';

/** Bob changes two lines of the plan and deletes a file. Then Ann rewords one of those lines, and adds a port.
 * @param {import('./world.js').World} w */
function spoil(w) {
  w.minutesAgo = 0;
  on(w, 'pi', "sed -i 's/Monday/Sunday/; s/07:15/03:00/' plan.md && rm fares.json && strata sync");
  on(w, 'laptop', "strata sync && sed -i s/03:00/08:00/ plan.md && echo '- Wick is closed.' >>memory/ports.md");
  on(w, 'laptop', 'strata sync');
}

/** @param {import('./world.js').World} w */
async function takeBackBob(w) {
  await sees('.authors li', /Ann on laptop: 2 files/);
  await click('.authors a', 'Bob on pi');
  await click('button', 'Take these back');
  assert.deepEqual((await page.locator('.file-name').allInnerTexts()).sort(), ['fares.json', 'plan.md']);
  await sees('.attention li', 'fares.json: restored');
  await sees('.attention li', /plan.md: reverted; keeps 1 later change.*08:00/s);
  await assertIntact('dry run');
  await assertAccessible();
  assert.ok(!existsSync(`${w.dir}/fares.json`));

  await press('Take back');
  await sees('.outcome', /Only a part was taken back.*To undo this: strata revert/s);
  assert.doesNotMatch(await page.innerText('#file-page .outcome'), /Done/);
  assert.match(w.text('plan.md'), /08:00.*Launch on Monday/s);
  assert.match(w.text('fares.json'), /"adult": 12/);
  assert.match(w.text('memory/ports.md'), /Wick/);
}

/** @param {import('./world.js').World} w */
async function takeBackOneChange(w) {
  on(w, 'laptop', "echo '- Oban is open.' >>memory/ports.md && strata sync");
  await page.evaluate(() => (location.hash = 'file=memory/ports.md&show=history'));
  await sees('.change:first-child', 'Oban');
  await click('.change:nth-child(2) button', 'Take this back');
  await sees('.attention', 'Dry run');
  await press('Take back');
  await sees('.outcome', 'Done');
  assert.equal(w.text('memory/ports.md'), '# Ports\n\n- Lerwick closes at 22:00.\n- Oban is open.\n');
}

export function takingBack() {
  scene(
    'files: the changes of one author are taken back after a dry run, and then a single change',
    async w => {
      spoil(w);
      await view('Files');
      await takeBackBob(w);
      await takeBackOneChange(w);
    },
    () => sharedNotes(4 * 24 * 60),
  );
}
