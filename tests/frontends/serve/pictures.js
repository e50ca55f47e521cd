// pictures DIRECTORY [SCENE...] - the pictures of the README and the manual. The program draws them in Chromium.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { browser, faults, newPage, visit } from './browser.js';
import { afterMixedRun } from './run_story.js';
import { on, shareWith } from './shared_notes.js';
import { STRATA, World } from './world.js';

const DEMO_NIGHT = join(import.meta.dirname, '../../../scripts/demo-night.sh');
const [directory, ...chosen] = process.argv.slice(2);
const page = await newPage();

/** The report after the night of `make demo`. */
async function morning() {
  const w = new World();
  execFileSync(DEMO_NIGHT, [STRATA, w.home]);
  w.dir = join(w.home, 'shop');
  await w.serve();

  await page.setViewportSize({ width: 1280, height: 900 });
  await visit(page, w);
  await page.keyboard.press('r');
  await page.locator('.lane a').first().waitFor();
  await page.locator('.markdown.plain').first().waitFor({ state: 'detached' });
  await page.locator('dialog').screenshot({ path: join(directory, 'morning.png'), animations: 'disabled' });
  await w.stop();
}

/** The first screen after a run that left work for an operator. */
async function overview() {
  const w = afterMixedRun();
  await w.serve();

  await page.setViewportSize({ width: 1280, height: 800 });
  await visit(page, w);
  await page.locator('.progress').waitFor();
  await page.locator('article [aria-disabled]').first().waitFor({ state: 'detached' });
  await page.screenshot({ path: join(directory, 'page.png'), animations: 'disabled' });
  await w.stop();
}

/** Two machines have changed the same line. */
async function conflict() {
  const w = shareWith('server', {
    'MEMORY.md':
      '# Memory\n\n- Ann takes the train to work.\n- The dentist is on Monday at 9.\n- The plants need water.\n',
  });
  on(w, 'server', 'sed -i s/Monday/Friday/ MEMORY.md && strata sync');
  on(w, 'laptop', 'sed -i s/Monday/Tuesday/ MEMORY.md && strata sync');
  await w.serve();

  await page.setViewportSize({ width: 1340, height: 800 });
  await visit(page, w);
  await page.locator('.conflict:has(mark):has(.around):not(:has([aria-disabled]))').waitFor();
  await page.locator('.conflict').screenshot({ path: join(directory, 'conflict.png'), animations: 'disabled' });
  await w.stop();
}

for (const [name, scene] of Object.entries({ morning, overview, conflict }))
  if (chosen.length === 0 || chosen.includes(name)) await scene();

await browser.close();
assert.deepEqual(faults, []);
console.log(`the pictures are in ${directory}`);
