// Pausing the fleet, and answering an agent's question.

import assert from 'node:assert/strict';
import { click, page, press, scene, sees, view } from './scene.js';

export function pauses() {
  scene('a person pauses the fleet, resumes it, and answers a question', async w => {
    w.add('choose a database');
    await view('Tasks');
    await click('#tasks button', 'Pause');
    await sees('#tasks .notice', 'All tasks are paused by pat');
    assert.equal(w.attempt('ann', 'next').status, 5);
    await press('Resume', '#tasks');

    w.as('ann', 'next');
    w.as('ann', 'release', '1', '--ask', 'Postgres or <b>SQLite</b>?');
    await view('Overview');
    await click('.case-row', 'Question');
    await sees('article', 'Postgres or <b>SQLite</b>?');
    await page.locator('article').getByLabel('What is your answer?').fill('-1 for Postgres');
    await page.locator('article .answer[aria-disabled=true]').first().waitFor({ state: 'detached' });
    await press('Answer', 'article');
    assert.equal(w.as('bob', 'next').comments[1].text, 'Answer from pat: -1 for Postgres');
  });
}
