// figures [SECONDS] - measures the page on Linux, with 30 agents, 10,000 tasks and 100,000 records.
// Each agent runs one command a second. The figures of docs/internals/performance.md come from here.

import { spawn, execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { browser, newPage } from './browser.js';
import { approval, conflict, failed } from './cases.js';
import { STRATA, World } from './world.js';

const SECONDS = Number(process.argv[2] ?? 60);
const AGENT = `while task=$("$0" next --json); do
  task=\${task#*:*:*:} task=\${task%%,*}
  for words in "beat $task" "fact set work $STRATA_AGENT $task" "checkpoint $task --data half" "done $task"; do
    sleep 1; "$0" $words
  done; sleep 1
done`;
const PEAK = `import resource, subprocess, sys
subprocess.run([sys.argv[1], "page-request"], capture_output=True, check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)`;
const WRITER = `#include "strata.h"
#include <stdio.h>
int main(void) {
  strata *s; strata_error error; char name[32];
  int code = strata_open(0, &(strata_options){sizeof(strata_options), .agent = "ann"}, &s, &error);
  for (int i = 0; code == 0 && i < 100000; i++) {
    sprintf(name, "service-%d", i % 2000);
    code = strata_write(s, &(strata_op){STRATA_SET, name, "owner", name, STRATA_NUL}, 1, STRATA_NO_FLUSH, 0, 0);
  }
  return code != 0 || strata_flush(s) != 0;
}`;

/** Chains of ten tasks, all unfinished, and five cases. */
function largeWorld() {
  const w = new World();
  conflict(w, 'api', 'port', '1', '2');
  approval(w, 'drop');
  const tasks = Array.from({ length: 10000 }, (_, n) => ({
    id: `t-${n}`,
    title: `Move the service number ${n} to the new cluster`,
    status: 'open',
    dependencies: n % 10 ? [{ issue_id: `t-${n}`, depends_on_id: `t-${n - 1}`, type: 'blocks' }] : [],
  }));
  writeFileSync(`${w.dir}/plan.jsonl`, tasks.map(task => JSON.stringify(task)).join('\n'));
  w.as('ann', 'import', '--format', 'beads', 'plan.jsonl');
  for (const id of ['1', '11', '21']) w.as('ann', 'dep', 'add', id, failed(w, `check ${id}`));
  const library = STRATA.replace(/strata$/, 'src/libstrata.a');
  execFileSync(
    'cc',
    ['-Iinclude', '-xc', '-', '-xnone', library, '-lsqlite3', '-lutf8proc', '-lmd4c', '-o', `${w.home}/writer`],
    {
      input: WRITER,
    },
  );
  execFileSync(`${w.home}/writer`, w.options);
  return w;
}

/** @param {string} what @param {number[]} samples */
function report(what, samples) {
  samples.sort((a, b) => a - b);
  console.log(`${what}: median ${samples[samples.length >> 1]} ms, slowest ${samples.at(-1)} ms, of ${samples.length}`);
}

const w = largeWorld();
w.preload = '';
console.log(`${w.read('status').records} records`);
await w.serve();
const agents = Array.from({ length: 30 }, (_, n) =>
  spawn('sh', ['-c', `sleep ${n / 6}; ${AGENT}`, STRATA], {
    cwd: w.dir,
    env: { ...w.options.env, STRATA_AGENT: `agent-${n}` },
    stdio: 'ignore',
  }),
);
process.on('exit', () => agents.forEach(agent => agent.kill()));
const page = await newPage();
await sleep(6000);

/** When the page first has the text, by its clock. @param {string} text */
const shownAt = async text =>
  Number(
    await (
      await page.waitForFunction(part => document.body.textContent?.includes(part) && Date.now(), text)
    ).jsonValue(),
  );
/** With the commands that the server has run, in hundredths of a second. */
const ticks = () =>
  readFileSync(`/proc/${w.server?.pid}/stat`, 'utf8')
    .split(' ')
    .slice(13, 17)
    .reduce((sum, n) => sum + Number(n), 0);

const loads = [];
while (loads.length < 7) {
  await page.goto('about:blank');
  const start = Date.now();
  await page.goto(w.link, { waitUntil: 'commit' });
  loads.push((await shownAt('new cluster')) - start);
}
report('load', loads);

/** @param {string} what @param {number} seconds */
async function watch(what, seconds) {
  const changes = [];
  const [begin, used] = [Date.now(), ticks()];
  while (Date.now() - begin < seconds * 1000) {
    await sleep((changes.length * 137) % 700);
    const mark = `mark-${Date.now()}`;
    w.as('ann', 'fact', 'set', 'api', 'mark', mark);
    const start = Date.now();
    changes.push((await shownAt(mark)) - start);
  }
  report(`a change, ${what}`, changes);
  console.log(
    `  the server and its commands: ${((1000 * (ticks() - used)) / (Date.now() - begin)).toFixed(1)} % of a core`,
  );
}

await watch('as usual', SECONDS);
const input = `{"commands": ${(await page.waitForRequest('**/api/read')).postData()}}`;
const status = readFileSync(`/proc/${w.server?.pid}/status`, 'utf8');
console.log(`peak memory of the server: ${status.match(/VmHWM:\s*(.*)/)?.[1]}`);
console.log(
  `  of one update, at most: ${execFileSync('python3', ['-c', PEAK, STRATA], { ...w.options, input }).trim()} kB`,
);
console.log(`${agents.filter(agent => agent.exitCode === null).length} agents still work`);

await page.getByLabel('Find a task').fill('number 77');
await watch('with a text in "Find a task"', SECONDS / 6);
await page.getByLabel('Find a task').fill('');
const blocker = failed(w, 'blocks half of the plan');
for (let id = 5001; id < 10000; id += 10) w.as('ann', 'dep', 'add', String(id), blocker);
await watch('with a case that holds up 5,000 tasks', SECONDS / 6);

agents.forEach(agent => agent.kill());
await browser.close();
await w.stop();
