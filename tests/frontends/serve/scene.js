// What the tests in the browser share: one page, and for each test a new workspace.

import assert from 'node:assert/strict';
import axe from 'axe-core';
import { faults, newPage, visit } from './browser.js';
import { test, World } from './world.js';

export const page = await newPage();

/** @param {string} name @param {(w: World) => Promise<void>} steps */
export function scene(name, steps, make = () => new World()) {
  test(name, async () => {
    const w = make();
    await w.serve();
    try {
      await page.setViewportSize({ width: 1440, height: 900 });
      await visit(page, w);
      await steps(w);
    } catch (error) {
      console.log((await page.innerText('body')).slice(0, 3000), faults);
      throw error;
    } finally {
      await page.unrouteAll({ behavior: 'ignoreErrors' });
      await page.goto('about:blank');
      await w.stop();
    }
    assert.deepEqual(faults.splice(0), []);
  });
}

/** @param {string} selector @param {string | RegExp} hasText */
export const sees = (selector, hasText, on = page) => on.locator(selector, { hasText }).first().waitFor();

/** @param {string} selector @param {string | RegExp} hasText */
export const click = (selector, hasText, on = page) => on.locator(selector, { hasText }).first().click();

/** @param {string} name */
export const view = (name, on = page) => click('nav a', name, on);

/** Presses a button, and waits until its command has succeeded.
 * @param {string | RegExp} label */
export async function press(label, within = 'body') {
  const [response] = await Promise.all([
    page.waitForResponse('**/api/run'),
    click(`${within} :is(.answer, .more)`, label),
  ]);
  assert.equal(response.status(), 200, await response.text());
}

export async function assertAccessible() {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() =>
    axe.run({ runOnly: ['wcag2a', 'wcag2aa'], resultTypes: ['violations'], preload: false }),
  );
  assert.deepEqual(
    violations.map(one => `${one.id}: ${one.nodes[0].html}`),
    [],
  );
}

export const ODD = `<img src=x>"'</b>[a](javascript:1) \u2060\u202eשלום`;
export const SHOWN = ODD.replace('\u2060\u202e', '⟨U+2060⟩⟨U+202E⟩');

/** No text has become an element, or has burst the layout.
 * @param {string} what */
export async function assertIntact(what) {
  const broken = await page.evaluate(() =>
    [
      ...document.querySelectorAll('img, a:not([href^="#"])'),
      ...[...document.querySelectorAll('html, article, .cases, dialog > div')].filter(
        one => one.scrollWidth > one.clientWidth + 1,
      ),
      ...[...document.querySelectorAll('article, li:not(.tree li, .change), h2')].filter(
        one => one.clientHeight > 2000,
      ),
    ].map(one => one.outerHTML.slice(0, 100)),
  );
  assert.deepEqual(broken, [], `${what} at ${page.viewportSize()?.width}`);
}
