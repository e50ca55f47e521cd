// Runs with a scripted client, in a repository that has no check.

import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PATIENCE_MS, STRATA, World } from './world.js';

const SUMMARY = `## Summary

Added **season tickets** to \`fares.py\`. Refunds do *not* work yet.

- [x] Prices for residents
- [ ] Refunds, see [the provider's guide](https://pay.example/refunds)

| Ticket | Price |
|---|--:|
| Month | 48.00 |
| Year | 410.00 |

\`\`\`sh
pytest tests/test_fares.py
\`\`\`

> Prices include tax.`;

/** @param {string} result */
const answer = (result, is_error = false) =>
  `cat <<'END'\n${JSON.stringify({ type: 'result', is_error, result, total_cost_usd: 0.25 })}\nEND`;

/** It prints what Claude Code prints. The title of its task says what it does. */
const CLIENT = `#!/bin/sh
case $1 in --version | --help | auth) echo 2.1.0; exit ;; esac
cat >/dev/null
case $STRATA_TASK_TITLE in
*season*) echo fares >fares.py; ${answer(SUMMARY)}
;;
*Check*) '${STRATA}' done "$STRATA_TASK" --no-code >&2; ${answer('The timetable is right, so I changed nothing.')}
;;
*images*) ${answer('The module `sharp` is not installed.', true)}
exit 1 ;;
*Load*) read -r _ <"$HOME/gate"; echo results >load.txt; ${answer('It takes 4,000 buyers.')}
;;
*) echo done >"$STRATA_TASK.txt"; ${answer('It works, and has **two tests**.')}
;;
esac
`;

export const RUN = ['run', 'claude', '--attempts', '1'];

export function shop() {
  const w = new World();
  w.preload = '';
  mkdirSync(join(w.home, 'bin'));
  writeFileSync(join(w.home, 'bin/claude'), CLIENT, { mode: 0o755 });
  writeFileSync(join(w.home, '.gitconfig'), '[user]\nname = t\nemail = t@example.org\n');
  execSync('git init -qb main && git commit -q --allow-empty -m start && mkfifo "$HOME/gate"', w.options);
  w.type('strata rules --land main --no-confine');
  return w;
}

/** Task 1 lands, 2 changes no code, 3 fails, 4 is on hold, and 5 waits for 4. */
export function mixedPlan() {
  const w = shop();
  w.add('Fares for season tickets');
  w.add('Check the winter timetable');
  w.add('Resize the images of the ports');
  w.read('update', w.add('Drop the old orders table'), '--state', 'held');
  w.add('Switch the old shop off', '--after', '4');
  return w;
}

export function afterMixedRun() {
  const w = mixedPlan();
  w.attempt('crew', ...RUN);
  return w;
}

/** A task with "Load" in its title keeps the run active until the steps have ended.
 * @param {World} w @param {() => Promise<void>} steps */
export async function duringRun(w, steps) {
  const run = spawn(STRATA, ['--agent', 'crew', ...RUN, '--budget', 'none'], { ...w.options, stdio: 'ignore' });
  const ended = once(run, 'exit');
  try {
    await steps();
    execSync('echo >"$HOME/gate"', { ...w.options, timeout: PATIENCE_MS });
    await ended;
  } finally {
    run.kill();
  }
}
