// The Chromium of this machine ($CHROMIUM, or `chromium` on the PATH).

import { execSync } from 'node:child_process';
import { chromium } from 'playwright-core';
import { PATIENCE_MS } from './world.js';

export const WIDTHS = [1440, 900, 390];

export const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? execSync('command -v chromium', { encoding: 'utf8' }).trim(),
  args: ['--disable-gpu', '--disable-quic', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});

/** Exceptions, breaches of the security policy, and requests to other hosts. @type {string[]} */
export const faults = [];

/** A page with its own storage. */
export async function newPage() {
  const page = await browser.newPage({
    viewport: { width: WIDTHS[0], height: 900 },
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  page.setDefaultTimeout(PATIENCE_MS);
  page.on('pageerror', error => faults.push(error.stack ?? error.message));
  page.on('console', message => /Content Security|Trusted/.test(message.text()) && faults.push(message.text()));
  page.on('request', request => /^(http:\/\/127\.0\.0\.1:|file:)/.test(request.url()) || faults.push(request.url()));
  return page;
}

/** @param {import('playwright-core').Page} page @param {import('./world.js').World} w */
export async function visit(page, w) {
  await page.goto(w.link);
  await page.locator('main').waitFor();
}
