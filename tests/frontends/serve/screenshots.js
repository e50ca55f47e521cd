// screenshots DIRECTORY - each part of the page at three widths, light and dark.

import assert from 'node:assert/strict';
import { browser, faults, newPage, visit, WIDTHS } from './browser.js';
import { story } from './story.js';

const w = story();
await w.serve();
const page = await newPage();

/** @param {string} name @param {string} selector What has to be in view. */
async function capture(name, selector) {
  await page
    .locator(selector)
    .first()
    .evaluate(element => element.scrollIntoView());
  await page.locator('article [aria-disabled]').first().waitFor({ state: 'detached' });
  for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${process.argv[2]}/${name}-${page.viewportSize()?.width}-${colorScheme}.png` });
  }
}

for (const width of WIDTHS) {
  await page.setViewportSize({ width, height: 900 });
  await visit(page, w);
  await page.locator('.blame li').first().waitFor();
  for (const id of ['needs', 'agents', 'tasks', 'timeline', 'facts']) await capture(id, `#${id}`);
  for (const kind of ['overlap', 'failed']) {
    await page.locator(`.case-row:has([data-shape=${kind}])`).click();
    await capture(kind, '#case, li:has(article)');
  }
  await page.locator('#claimed a').first().click();
  await capture('task', 'dialog:has(#story)');
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Graph' }).click();
  await capture('graph', '#tasks');
}
await browser.close();
await w.stop();
assert.deepEqual(faults, []);
console.log(`the pictures are in ${process.argv[2]}`);
