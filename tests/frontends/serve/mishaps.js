// A page that stays open, and texts that could break it.

import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { newPage, WIDTHS } from './browser.js';
import { approval, conflict, doubt, failed, overlap, track } from './cases.js';
import { assertIntact, click, ODD, page, press, scene, sees, SHOWN, view } from './scene.js';
import { eventually } from './world.js';

export function overnight() {
  scene('a restart and a full disk: the page says so, and keeps what was typed [preload]', async w => {
    doubt(w, 'refund');
    await page.fill('textarea', 'the bank lists it');
    await w.stop();
    await sees('.trouble', 'The server does not answer');
    assert.ok(await page.locator('.answer').first().isDisabled());
    w.add('added meanwhile');
    writeFileSync(`${w.home}.full`, '');
    await w.serve();
    await sees('#recent', 'added meanwhile');
    await click('.answer', 'It happened');
    await sees('article [role=alert]', /space|full/);
    rmSync(`${w.home}.full`);
    await press('It happened');
    assert.equal(w.read('op', 'show', 'refund').evidence, 'the bank lists it');
  });

  scene('--open gives the browser the key; after a suspend, the page replaces its dead stream', async w => {
    const other = await newPage();
    await other.clock.install();
    await other.goto(w.origin);
    await sees('.trouble', 'key is missing or outdated', other);
    mkdirSync(`${w.home}/bin`);
    writeFileSync(`${w.home}/bin/xdg-open`, '#!/bin/sh\nprintf "file://%s" "$1" >opened\n', { mode: 0o755 });
    w.type('strata serve --open');
    await eventually(() => assert.match(w.text('opened'), /open.html$/));
    let asleep = true;
    await other.route('**/events*', route => asleep || route.continue());
    await other.goto(w.text('opened'), { waitUntil: 'commit' });
    await sees('main', 'Nothing has happened yet', other);
    assert.deepEqual([other.url(), await other.evaluate('document.cookie')], [`${w.origin}/`, '']);
    w.add('overnight');
    asleep = false;
    await other.clock.fastForward('08:00:00');
    await sees('#recent', 'overnight', other);
    await sees('#live', 'live', other);
    await other.close();
  });
}

export function oddTexts() {
  scene('markup, controls, right-to-left and 100 KB stay text, at three widths', async w => {
    const long = ODD + 'W'.repeat(60000);
    conflict(w, ODD, 'W'.repeat(250), long, ODD);
    track(w, 'MEMORY.md', 'top\nold\n');
    overlap(w, 'MEMORY.md', 'old', ODD + 'W'.repeat(100000), ODD);
    doubt(w, 'W'.repeat(200), `${'W'.repeat(100000)}\x07${ODD}`);
    approval(w, 'drop', ODD);
    failed(w, long, long);
    w.as('W'.repeat(64), 'claim', w.add(long, '--data', long));
    w.as('W'.repeat(64), 'beat', long.slice(0, 900));
    await sees('#agents', SHOWN);
    await page.goto(`${w.origin}/#file=MEMORY.md&show=blame`);
    await sees('.blame', SHOWN);
    for (const width of WIDTHS) {
      await page.setViewportSize({ width, height: 900 });
      await view('Overview');
      for (let index = 0; index < 5; index++) {
        await page.locator('.case-row').nth(index).click();
        await sees('article', '<img src=x>');
        await assertIntact(`case ${index}`);
      }
      for (const [name, link] of Object.entries({ Tasks: '#claimed a', Facts: '.fact' })) {
        await view(name);
        await click(link, SHOWN);
        // A description is Markdown, where a refused link becomes its words and its address.
        await sees('dialog .block', name === 'Tasks' ? SHOWN.replace('[a]', 'a ') : SHOWN);
        await assertIntact(link);
        await page.keyboard.press('Escape');
      }
    }
  });
}
