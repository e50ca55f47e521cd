// What blocks a machine, and how people and machines are named.

import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { assertAccessible, assertIntact, click, page, press, scene, sees, view } from './scene.js';
import { on, shareWith } from './shared_notes.js';

const MARKERS = String.raw`printf '<<<<<<< a\nx\n=======\ny\n>>>>>>> b\n'`;

function withConflict() {
  const w = shareWith('server', { 'plan.md': '- Launch on Monday.\n', 'todo.md': '- Paint.\n' });
  w.person = userInfo().username;
  on(w, 'server', 'sed -i s/Monday/Friday/ plan.md && strata sync --agent main');
  on(w, 'laptop', 'sed -i s/Monday/Sunday/ plan.md && strata sync');
  return w;
}

export function blockedMachines() {
  scene(
    'a blocked machine leads "Needs you" once, with what to run where, also on a phone',
    async w => {
      on(w, 'server', `${MARKERS} >>todo.md; strata sync; strata pending`);
      on(w, 'laptop', 'strata sync');
      await sees('.cases', /^Blocking work1server is blocked.*todo.md.*Can wait1/);
      assert.match(await page.title(), /^\(2\)/);

      await page.setViewportSize({ width: 390, height: 660 });
      await click('.case-row', 'server is blocked');
      await sees('article', /Run this on server.*strata pending/);
      const box = await page.locator('article').boundingBox();
      assert.ok(box && box.y + box.height + (await page.evaluate(() => scrollY)) < 660);
      await assertIntact('a blocked machine');
      await assertAccessible();

      on(w, 'server', 'echo "- Paint." >todo.md && strata sync');
      on(w, 'laptop', 'strata sync');
      await sees('article', 'This no longer needs you');
      await click('article .more', 'Next');

      on(w, 'laptop', `${MARKERS} >>todo.md; strata status`);
      await sees('.cases', /^Blocking work1todo.md/);
      on(w, 'laptop', 'ln -sf /bin/false ../bin/systemctl && mv ../hub ../gone && strata add paint && ! strata sync');
      await sees('.cases', /laptop is blocked.*sync with .* failed.*laptop does not sync.*todo.md/);
    },
    withConflict,
  );
}

export function names() {
  scene(
    'a person has one name, a button names its machine, and an entry has the title of its task',
    async w => {
      const login = w.person;
      await sees('#live', 'live · Ann');
      await sees('.conflict', /Ann on laptop.*Take laptop’s version.*main on server/);
      await press('Take server’s version');

      on(w, 'laptop', 'strata add "Paint the boat" && strata claim 1 && strata fact set boat colour red');
      await view('Timeline');
      await sees('#timeline li', /Task 1 claimed by Ann.*Paint the boat/);
      await sees('#timeline li', /Task 1 added by Ann on laptop · Paint the boat$/);
      assert.doesNotMatch(await page.innerText('#timeline'), RegExp(`by (ferry|${login})`));
      await view('Facts');
      await sees('.fact', /boat.*redAnn/);

      const entries = /** @type {{author: string}[]} */ (w.read('log', 'plan.md', '--by', login).entries);
      assert.deepEqual([...new Set(entries.map(one => one.author))], ['Ann'], 'other machines learn of the login');
    },
    withConflict,
  );
}
