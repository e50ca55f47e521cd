// What blocks a machine and has no pending item here, such as a file that another machine holds back.

import { command } from './actions.js';
import { h } from './dom.js';
import { icon } from './icons.js';
import { sentence, text } from './parts.js';
import { cases, status } from './workspace.js';

/** With these problems a replica holds a file back, so "Machines" calls it blocked. See st_entry_why_held_back(). */
const HOLDS_FILE_BACK = 'unshared secret markers vanished missing held old rewritten unreceived ignored'.split(' ');

/** @param {Case} one */
const holdsFileBack = one => HOLDS_FILE_BACK.includes(one.evidence.problem ?? '');

/** @param {Case} one */
const stopsSync = ({ kind, subject }) =>
  kind === 'storage' || subject === 'remote-refuses' || (kind === 'replica' && subject === 'sync');

/** @param {Case} one */
export const blocksMachine = one =>
  holdsFileBack(one) || ['storage', 'coordinator', 'cluster', 'replica'].includes(one.kind);

/** The reasons are worded in src/api/replicas/.
 * @param {ReplicaState} replica @returns {MachineItem[]} */
function itemsOf({ id, name, self, why = '' }) {
  const item = { id: `machine ${id}`, machine: name, title: 'is blocked', why };
  if (/^(records|its changes) wait/.test(why)) return [{ ...item, where: 'each other machine', words: ['sync'] }];

  const isAboutFiles = /^it (holds back|lacks) /.test(why);
  const isListed = self && cases().some(isAboutFiles ? holdsFileBack : stopsSync);
  return isListed ? [] : [{ ...item, where: name, words: [self && !isAboutFiles ? 'sync' : 'pending'] }];
}

/** @returns {MachineItem[]} */
export function blockedMachines() {
  const { replica_states = [], warnings = [], name = '' } = status().data ?? {};
  const items = replica_states.filter(one => one.state === 'blocked').flatMap(itemsOf);
  if (!warnings.some(one => one.kind === 'not_syncing')) return items;

  const why = 'its sync service is not running';
  return [
    ...items,
    { id: 'service', machine: name, title: 'does not sync', why, where: name, words: ['sync', '--unit'] },
  ];
}

/** @param {MachineItem} item @param {boolean} isUnfolded Then the article below the row has the reason. */
export const machineRow = ({ machine, title, why }, isUnfolded) => [
  icon('failed'),
  h('span.clamp', {}, text(machine), ' ', title),
  !isUnfolded && h('span.soft.below.clamp', {}, sentence(why)),
];

/** @param {MachineItem} item @param {View} ending If the machine works again, this replaces the advice. */
export const machineArticle = ({ id, machine, title, why, where, words }, ending) =>
  h(
    'article',
    { key: id, 'aria-label': 'Blocked machine' },
    h(
      'header',
      {},
      h('p.kind', {}, icon('machine'), 'Machine'),
      h('h3', {}, text(machine), ' ', title),
      h('p.meanwhile', {}, sentence(why)),
    ),
    ending ||
      h(
        'div.decide',
        {},
        h(
          'div.action.by-hand',
          {},
          h('p.choice', {}, h('span', {}, 'Run this on ', text(where), ', in the shared folder')),
          command(words),
        ),
      ),
  );
