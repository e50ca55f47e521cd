// A person reviews a night of `strata run`, from the report to an undo.
// SHOTS=DIRECTORY keeps pictures of each screen. RESULTS=2000 makes the long transcript 100 MB.

import assert from 'node:assert/strict';
import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assertAccessible, click, page, press, scene, sees, view } from './scene.js';
import { eventually, STRATA, World } from './world.js';

const MARKUP = '<img src=x>';

/** It prints what Claude Code prints. The title of its task says what it does. */
const CLIENT = String.raw`#!/bin/sh
case $1 in --version | --help | auth) echo 2.1.0; exit ;; esac
say() { printf '{"type":"assistant","session_id":"s","message":{"content":[{"type":"text","text":"%s"}]}}\n' "$1"; }
runs() { printf '{"type":"assistant","session_id":"s","message":{"content":[{"type":"tool_use","id":"t","name":"Bash","input":{"command":"%s"}}]}}\n' "$1"; }
gets() { printf '{"type":"user","session_id":"s","message":{"content":[{"type":"tool_result","tool_use_id":"t","content":"%s"}]}}\n' "$1"; }
cat >/dev/null
echo '{"type":"system","subtype":"init","session_id":"s"}'
case $('${STRATA}' show "$STRATA_TASK" | head -1) in
*fares*)
    say 'I add the **fares**. ${MARKUP} \u001b]0;title\u0007'
    runs 'npm test'
    gets '12 tests pass\nthe second line'
    printf 'adult 12\nchild 7\nbike 3\n' >prices
    printf '${MARKUP}\033[2J\n%05000d\n' 0 >'${MARKUP}.html' ;;
*timetable*)
    seq 50000 >timetable
    long=$(printf %050000d 0)
    for _ in $(seq ${process.env.RESULTS ?? 30}); do runs 'cat timetable'; gets "$long"; done
    say 'The timetable is complete.' ;;
*images*)
    echo half >images
    echo "Cannot find module 'sharp'" >&2
    exit 1 ;;
*slowly*)
    runs 'make tickets'
    read -r _ <"$HOME/gate"
    echo ticket >tickets ;;
esac
echo '{"type":"result","subtype":"success","is_error":false,"result":"It is done.","total_cost_usd":0.25}'
`;

/** @param {World} w @param {string} line */
const shell = (w, line) => execSync(line, w.options);

function repository() {
  const w = new World();
  w.preload = '';
  mkdirSync(join(w.home, 'bin'));
  writeFileSync(join(w.home, 'bin/claude'), CLIENT, { mode: 0o755 });
  writeFileSync(join(w.home, '.gitconfig'), '[user]\nname = t\nemail = t@example.org\n');
  shell(w, 'git init -qb main && printf "adult 12\\nchild 6\\n" >prices && git add prices && git commit -qm start');
  w.type(`strata rules --land main --no-confine --check 'echo "all is well ${MARKUP}"'`);
  return w;
}

function afterNight() {
  const w = repository();
  w.add('Add the fares');
  w.add('Import the timetable', '--after', '1');
  w.add('Resize the images');
  const run = w.attempt('crew', 'run', 'claude', '--jobs', '2', '--attempts', '1');
  assert.equal(w.read('report').done.count, 2, run.stdout + run.stderr);
  return w;
}

/** Nothing is wider than the screen, and no text has become an element.
 * @param {string} name */
async function look(name) {
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    const broken = () =>
      page.evaluate(() =>
        [...document.querySelectorAll('img, html, nav, dialog > div')]
          .filter(one => one.matches('img') || one.scrollWidth > one.clientWidth + 1)
          .map(one => one.outerHTML.slice(0, 100)),
      );
    // The page draws itself for the new width only in the next frame.
    await eventually(async () => assert.deepEqual(await broken(), [], `${name} at ${width}`));
    if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/${name}-${width}.png` });
  }
}

/** @param {string} key @param {string} selector @param {string | RegExp} text What the key brings into view. */
async function type(key, selector, text) {
  await page.keyboard.press(key);
  await sees(`dialog ${selector}`, text);
}

async function readFailure() {
  await type('j', '#story', 'Failed');
  await sees('.attempts', /Attempt 1 .*job-\d.*failed.*Cannot find module 'sharp'/);
  await sees('dialog', 'Kept worktree');
  assert.equal(await page.locator('dialog .entries').count(), 0);
  await look('failure');
  await click('dialog .more', 'Show the history');
  await sees('dialog .entries', 'claimed');
}

async function readFares() {
  await type('j', '#story', 'Done; its work has landed');
  await sees('.attempts', '0.25 USD');
  await look('story');

  await type('d', '.line.added', '+child 7');
  await sees('.line.removed[data-number="2"]', '-child 6');
  await sees('.diff-file code', `${MARKUP}.html`);
  await sees('.line.added', `${MARKUP}⟨U+001B⟩[2J`);
  await sees('.line.added', '3,001 more characters');
  await look('diff');
  await assertAccessible();
  await click('.diff-file button', 'prices');
  assert.equal(await page.locator('.line.removed').count(), 0);

  await type('t', '.says', `${MARKUP} ⟨U+001B⟩]0;title`);
  await sees('.says strong', 'fares');
  await sees('.runs', 'npm test');
  await click('.result summary', '12 tests pass');
  await sees('.result pre', 'the second line');
  await look('transcript');

  await type('c', '.check', `all is well ${MARKUP}`);
  await look('check');
}

async function readLongOnes() {
  await type('j', 'h2', 'Import the timetable');
  await type('d', '.diff-file', '+50000');
  assert.equal(await page.locator('.line').count(), 0);
  await click('.diff-file button', 'timetable');
  await click('.diff-file .more', 'more lines');
  assert.equal(await page.locator('.line').count(), 1000);

  await type('t', '', 'Page 1');
  await click('dialog .more', 'The end');
  await sees('.says', 'The timetable is complete.');
  assert.ok(((await page.textContent('.steps')) ?? '').length < 200000);
  await look('long');
}

/** @param {World} w */
async function undoFares(w) {
  await type('k', 'h2', 'Add the fares');
  await type('s', '#story', 'has landed');
  await type('u', '#undo', /depending on it.*Import the timetable/);
  await page.keyboard.type('children pay 6');
  await page.getByLabel('Undo those landed tasks too').check();
  await look('undo');
  await press('Undo, and do it again', '#undo');

  await sees('#story', 'still on the target');
  w.attempt('crew', 'land');
  await sees('#story', 'its work is undone');
  assert.equal(shell(w, 'git ls-tree --name-only main && git show main:prices'), 'prices\nadult 12\nchild 6\n');
  assert.match(JSON.stringify(w.read('show', '1').comments), /children pay 6/);
}

/** @param {World} w */
async function assertKeptFromOthers(w) {
  const secret = w.type('strata access grant ci -q').trim();

  /** @param {string} path @param {string} key @param {object} [body] */
  async function status(path, key, body) {
    const headers = { Authorization: `Bearer ${key}` };
    const response = await fetch(w.origin + path, {
      headers,
      method: body ? 'POST' : 'GET',
      body: JSON.stringify(body),
    });
    return response.status;
  }

  for (const path of ['/api/diff/1?with-text', '/api/output/1?attempt=1', '/api/output/1?attempts'])
    assert.deepEqual([await status(path, w.key), await status(path, secret)], [200, 401], path);

  assert.equal(await status('/v1/list', secret, {}), 200);
  assert.equal(await status('/v1/output', secret, {}), 403);
  assert.equal(await status('/v1/diff', secret, {}), 404);

  // Git would write this file.
  assert.equal(await status('/api/diff/1?with-text&output=written', w.key), 400);
  assert.ok(!existsSync(join(w.dir, 'written')));
}

/** @param {World} w @param {string} name */
function handInForReview(w, name) {
  const id = w.add(name, '--review');
  w.as('lena', 'claim', id);
  shell(w, `git switch -qc ${name} && echo ${name} >${name} && git add ${name} && git commit -qm ${name}`);
  w.as('lena', 'done', id);
  shell(w, 'git switch -q main');
}

export function night() {
  scene(
    'a night is reviewed with the keyboard, from the report to an undo',
    async w => {
      await page.keyboard.press('r');
      await sees('dialog', '2 tasks done, 1 failed');
      await sees('.lane [data-kind=failed]', '#3');
      await sees('.reported', "Last words: Cannot find module 'sharp'");
      assert.equal(await page.locator('.lane a').count(), 3);
      await look('report');
      await assertAccessible();

      await readFailure();
      await readFares();
      await readLongOnes();
      await assertKeptFromOthers(w);
      await undoFares(w);
    },
    afterNight,
  );

  scene(
    'an undo that is called off offers no way to reopen it',
    async w => {
      w.add('Add the fares');
      w.attempt('crew', 'run', 'claude');
      w.type('strata undo 1 --drop');
      await view('Tasks');
      await click('a', 'Undo task 1');
      await press('Cancel the task');
      await sees('#story', 'Cancelled');
      await sees('dialog .outcome', 'Done');
      assert.equal(await page.getByRole('button', { name: /Take it back|Reopen/ }).count(), 0);
    },
    repository,
  );

  scene(
    'a night: the page lands a revert right away',
    async w => {
      w.add('Add the fares');
      w.attempt('crew', 'run', 'claude');
      await view('Tasks');
      await click('a', 'Add the fares');
      await sees('#story', 'has landed');
      await type('u', '#undo', /To be reverted on/);
      await page.getByLabel('Check and land the revert now').check();
      await press('Undo, and drop it', '#undo');
      await sees('#story', 'its work is undone');
    },
    repository,
  );

  scene(
    'a night: the page shows what an agent does now, and takes verdicts beside the diff',
    async w => {
      shell(w, 'mkfifo "$HOME/gate"');
      w.add('Print tickets, slowly');
      const run = spawn(STRATA, ['--agent', 'crew', 'run', 'claude'], { ...w.options, stdio: 'ignore' });
      const ended = once(run, 'exit');
      try {
        await sees('#agents', 'now: Bash: make tickets');
        await look('running');
        shell(w, 'echo >"$HOME/gate"');
        await ended;
      } finally {
        run.kill();
      }

      handInForReview(w, 'good');
      handInForReview(w, 'poor');
      await sees('#needs', 'Accept #3');
      await click('nav a', 'Report');
      await page.getByLabel('Diff of task 2').click();
      await sees('.line.added', '+good');
      await look('verdict');
      await press('Accept', '#sheet-answers');

      await type('j', '.line.added', '+poor');
      await page.keyboard.press('e');
      await page.keyboard.type('too poor');
      await page.keyboard.press('Tab');
      await page.keyboard.press('2');
      await page.keyboard.press('Enter');
      await eventually(() => assert.match(JSON.stringify(w.read('show', '3')), /too poor/));
      assert.deepEqual([w.read('show', '2').landing, w.read('show', '3').in_review], [true, false]);
    },
    repository,
  );
}
