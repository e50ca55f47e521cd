// screenshots DIRECTORY [SCENE...] - each part of the dashboard at three widths, light and dark.

import assert from 'node:assert/strict';
import { browser, faults, newPage, visit, WIDTHS } from './browser.js';
import { afterMixedRun, duringRun, mixedPlan, RUN } from './run_story.js';
import { addMachine, disagree, on, sharedNotes } from './shared_notes.js';
import { story } from './story.js';
import { World } from './world.js';

const [directory, ...chosen] = process.argv.slice(2);
const page = await newPage();

/** @param {string} name @param {string} selector What has to be in view. */
async function capture(name, selector) {
  await page
    .locator(selector)
    .first()
    .evaluate(element => element.scrollIntoView());
  await page.locator('article [aria-disabled]').first().waitFor({ state: 'detached' });
  await page.locator('.markdown.plain').first().waitFor({ state: 'detached' });
  for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${directory}/${name}-${page.viewportSize()?.width}-${colorScheme}.png` });
  }
}

/** @param {string} address */
const open = address => page.evaluate(hash => void (location.hash = hash), address);

/** @param {World} w @param {() => Promise<void>} captures */
async function atEachWidth(w, captures) {
  await w.serve();
  for (const width of WIDTHS) {
    await page.setViewportSize({ width, height: 900 });
    await visit(page, w);
    await captures();
  }
  await page.goto('about:blank');
  await w.stop();
}

const fleet = () =>
  atEachWidth(story(), async () => {
    for (const id of ['needs', 'agents']) await capture(id, `#${id}:has(li)`);
    for (const kind of ['overlap', 'failed']) {
      await page.locator(`.case-row:has([data-shape=${kind}])`).click();
      await capture(kind, '#case, li:has(article)');
    }
    for (const id of ['timeline', 'facts', 'tasks']) {
      await open(id);
      await capture(id, `body:has(#${id} li)`);
    }
    await page.locator('#claimed a').first().click();
    await capture('task', 'dialog:has(#story)');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Graph' }).click();
    await capture('graph', '#tasks');
  });

const empty = () => atEachWidth(new World(), () => capture('empty', 'body'));

async function active() {
  const w = mixedPlan();
  w.add('Load test: the first hour of summer sales');
  w.add('Release notes', '--after', '6');
  await duringRun(w, () =>
    atEachWidth(w, async () => {
      await page.locator('#agents', { hasText: 'Load test' }).waitFor();
      await capture('active-run', 'body:has(.progress [data-tone=moving]):has([data-tone=failed])');
    }),
  );
}

const ended = () =>
  atEachWidth(afterMixedRun(), async () => {
    await capture('ended-run', 'body:has(.progress)');
    await page.locator('.case-row', { hasText: 'Drop the old' }).click();
    await capture('stalled', 'body:has(.by-hand)');
    await open('tasks');
    await page.locator('#closed a', { hasText: 'season' }).click();
    await capture('markdown', 'dialog:has(table)');
    await page.keyboard.press('Escape');
    await page.locator('#stopped a', { hasText: 'Drop the old' }).click();
    await capture('not-done', 'dialog:has(.why)');
  });

async function report() {
  const w = mixedPlan();
  for (const port of ['Aberdeen', 'Kirkwall', 'Lerwick', 'Stromness']) w.add(`Sell tickets from ${port}`);
  w.attempt('crew', ...RUN, '--jobs', '2');
  for (let n = 1; n <= 60; n++) w.add(`Redirect old link ${n}`, '--after', '5');
  await atEachWidth(w, async () => {
    await page.keyboard.press('r');
    await capture('report', 'dialog:has(.lane)');
    await capture('report-done', '.report-list:has(.markdown strong)');
    await capture('report-end', '.report-list .more');
  });
}

function files() {
  const w = sharedNotes(4 * 24 * 60);
  addMachine(w, 'build-box', 'Ann');
  w.minutesAgo = 95;
  on(
    w,
    'pi',
    "strata append memory/ports.md '- Kirkwall needs a pilot in fog.' --agent coz && strata beat 'reading the notes' --agent coz",
  );
  w.minutesAgo = 30;
  on(w, 'pi', 'sed -i s/6/7/ fares.json && strata sync');
  w.minutesAgo = 0;
  disagree(w);
  on(w, 'laptop', 'strata add "Print the summer timetable" && strata sync');

  return atEachWidth(w, async () => {
    for (const [name, address, selector] of [
      ['notes', 'overview', '#recent li'],
      ['machines', 'machines', '.lacks'],
      ['files', 'files', '.tree'],
      ['changes', 'changes=yesterday', '.change'],
      ['conflict', 'file=plan.md', '.around'],
      ['text', 'file=memory/ports.md', '.document h4'],
      ['blame', 'file=memory/ports.md&show=blame', '.blame'],
      ['history', 'file=fares.json&show=history', '.change'],
      ['folder', 'folder=trips/', '.change'],
    ]) {
      await open(address);
      await capture(name, `body:has(${selector})`);
    }
  });
}

for (const [name, scene] of Object.entries({ files, fleet, empty, active, ended, report }))
  if (chosen.length === 0 || chosen.includes(name)) await scene();

await browser.close();
assert.deepEqual(faults, []);
console.log(`the pictures are in ${directory}`);
