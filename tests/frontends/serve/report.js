// The report of a period, and its chart.

import assert from 'node:assert/strict';
import { click, page, scene, sees } from './scene.js';

export function report() {
  scene('the report shows a period, with its jobs over time [preload]', async w => {
    w.minutesAgo = 180;
    w.add('build <b>it</b>');
    w.add('ship it');
    w.as('ann', 'claim', '1', '--term', '2h');
    w.as('bob', 'claim', '2', '--term', '2h');
    w.minutesAgo = 150;
    w.as('bob', 'fail', '2', '--reason', 'no ship');
    w.minutesAgo = 120;
    w.as('ann', 'done', '1');
    w.minutesAgo = 0;

    await click('nav a', 'Report');
    await page.getByLabel('Period').selectOption('12h');
    await sees('dialog', '1 task done, 1 failed');
    await sees('dialog .task-link', 'build <b>it</b>');
    await sees('dialog li', 'no ship');
    await sees('dialog .details', /Work(1 h 0|59) min/);
    await sees('dialog .chart', '2 jobs');
    assert.match((await page.getAttribute('.chart path.jobs', 'd')) ?? '', /v-100h.*v-50h/);
    if (process.env.SHOT) await page.screenshot({ path: process.env.SHOT });

    await page.getByLabel('Period').selectOption('1h');
    await sees('dialog', '0 tasks done');
    await page.getByLabel('Period').selectOption('other');
    await page.getByLabel('From').fill('2020-01-01T00:00');
    await sees('dialog', '1 task done');
  });
}
