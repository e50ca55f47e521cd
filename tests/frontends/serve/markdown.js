// Agents' Markdown is rendered, and can do no harm. scene() fails on any request to another host.

import assert from 'node:assert/strict';
import { assertAccessible, click, page, scene, sees, view } from './scene.js';

const RESULT = `# Result
1. **bold** and \`code\`

| a | b |
|---|---|
| 1 | 2 |

> quoted

\`\`\`
<b>fenced</b>
\`\`\`

<img src=x> <script>alert(1)</script> &#x202e;
![chart](https://images.example/chart.png) [guide](https://docs.example/a)
[one](javascript:alert(1)) [two](JaVa&#x53;cript:1) [three](data:text/html,x) [four](//docs.example) [five](#add)
[six](http://127.0.0.1:1/)`;

export function markdown() {
  scene('Markdown is rendered without HTML, images or unsafe links', async w => {
    w.add('report', '--data', 'Use *care*.');
    w.as('bob', 'claim', '1');
    w.as('bob', 'comment', '1', '~~old~~ plan');
    w.as('bob', 'comment', '1', `${'>'.repeat(100)} too deep`);
    w.as('bob', 'done', '1', '--result', RESULT);
    w.add('choose');
    w.as('bob', 'claim', '2');
    w.as('bob', 'release', '2', '--ask', 'Postgres or `SQLite`?');
    await sees('article .markdown code', 'SQLite');

    await view('Tasks');
    await click('#closed a', 'report');
    const elements = { h4: 'Result', 'ol strong': 'bold', td: '2', blockquote: 'quoted', em: 'care', del: 'old' };
    for (const [element, text] of Object.entries(elements)) await sees(`dialog .markdown ${element}`, text);
    await sees('#story pre', '<b>fenced</b>');
    await sees('#story .markdown p', '<img src=x> <script>alert(1)</script> ⟨U+202E⟩');
    await sees('#story .markdown p', 'one (javascript:alert(1))');
    await sees('dialog .markdown.plain', '>>> too deep');

    const links = await page.$$eval('#story .markdown a', all => all.map(a => [a.textContent, a.getAttribute('href')]));
    assert.deepEqual(links, [
      ['Image: chart', 'https://images.example/chart.png'],
      ['guide', 'https://docs.example/a'],
    ]);
    assert.equal(await page.locator('dialog :is(img, script)').count(), 0);
    await assertAccessible();
  });

  scene('a long summary is shown whole, and a reason stays plain text', async w => {
    for (const title of ['report', 'build']) w.as('bob', 'claim', w.add(title));
    w.as('bob', 'done', '1', '--result', 'A paragraph.\n\n'.repeat(40));
    w.as('bob', 'fail', '2', '--reason', '# FAILED *test_a*\n1 failed');

    await click('nav a', 'Report');
    await sees('.reported .markdown p', 'A paragraph.');
    await sees('.reported', '# FAILED *test_a*');
    assert.equal(await page.locator('.reported :is(h4, h5)').count(), 0);

    await click('dialog .task-link', 'report');
    await sees('#story .markdown p', 'A paragraph.');
    assert.equal(await page.$eval('#story .block', block => block.scrollHeight - block.clientHeight), 0);
  });
}
