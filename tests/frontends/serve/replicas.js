// The last sync of replicas that share only a Git remote.

import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { shop } from './run_story.js';
import { page, scene, sees } from './scene.js';
import { STRATA } from './world.js';

export function replicas() {
  scene(
    'each replica has the time of its last sync, and a failed sync shows',
    async w => {
      /** @param {string} line */
      const shell = line => execSync(`strata() { '${STRATA}' "$@"; }; ${line}`, { ...w.options, stdio: 'ignore' });
      w.add('first');
      shell('git init -qb main --bare ../hub && git remote add origin ../hub && git push -q origin main');
      shell('strata sync origin --yes && git clone -q ../hub ../pi && cd ../pi && strata init --name pi');
      shell('cd ../pi && strata sync origin --yes && strata add second && strata sync origin');
      w.read('sync', 'origin');
      shell(`touch -d '190 minutes ago' '${w.read('status').state_dir}/sync/succeeded'`);
      w.add('third');

      await sees('#replicas li', /laptop.*this one.*synced 3 h 1\d min ago.*not sent yet/);
      await sees('#replicas li', /^pi.*synced (< 1|\d) min ago/);

      shell('mv ../hub ../gone && ! strata sync origin');
      await sees('#replicas .bad', /The last sync with origin failed (< 1|\d) min ago: \S/);
    },
    shop,
  );

  scene('a replica that is not the coordinator says what it cannot know', async w => {
    w.add('first');
    w.add('second');
    w.as('bob', 'claim', '1');
    w.elsewhere(() => {});
    await sees('#claimed h3', 'Claimed1');
    assert.doesNotMatch(await page.innerText('main'), /only on the coordinator/);

    await w.stop();
    Object.assign(w, { dir: w.otherCopy, link: '' });
    await w.serve();
    await page.goto(w.link);
    await sees('#claimed', 'Known only on the coordinator');
    await sees('#agents', /Claims and runs are known only on the coordinator.*as of the last sync/);
    await sees('#needs', 'strata coordinator show');
    assert.doesNotMatch(await page.innerText('main'), /strata run|Claimed\s*0/i);
  });
}
