// The last sync of replicas that share only a Git remote.

import { execSync } from 'node:child_process';
import { shop } from './run_story.js';
import { scene, sees } from './scene.js';
import { STRATA } from './world.js';

export function replicas() {
  scene(
    'each replica has the time of its last sync',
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
    },
    shop,
  );
}
