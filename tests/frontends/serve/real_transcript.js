// Reads the attempt that tests/runner/clients/real_dashboard.py has recorded. $LINK is that of its dashboard.

import assert from 'node:assert/strict';
import { browser, faults } from './browser.js';
import { assertIntact, click, page, sees } from './scene.js';

const link = new URL(process.env.LINK ?? '');

try {
  await page.goto(link.href);
  await page.locator('main').waitFor();
  await page.goto(`${link.origin}/#task=1`);
  await sees('dialog', 'Write the part');
  await sees('dialog .attempts', 'Attempt 1');

  await page.keyboard.press('t');
  await sees('.steps .brief', 'Prompt');
  await sees('.steps .runs', 'part.txt');
  await sees('.steps .runs', 'sh check.sh');
  await click('.steps .result summary', 'check-42');
  await sees('.steps .result pre', 'check-42');
  await sees('.steps .says strong', 'part');
  await sees('.steps .says', '<img src=x>');
  await sees('dialog pre', 'claude --resume');
  assert.doesNotMatch(await page.innerText('.steps'), /\{"/, "the client's JSON shows");
  await assertIntact('the transcript');

  await page.keyboard.press('c');
  await sees('.steps .check', 'check-42');
  assert.deepEqual(faults, []);
} catch (error) {
  console.log((await page.innerText('body')).slice(0, 3000), faults);
  throw error;
} finally {
  await browser.close();
}
