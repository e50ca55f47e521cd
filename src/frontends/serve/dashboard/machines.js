// "Machines": the members and guests of the cluster, and what to do about them.

import { h } from './dom.js';
import { section, text, withCode } from './parts.js';
import { status } from './workspace.js';

const cluster = () => status().data?.cluster;

/** @param {Cluster} all @param {Machine} one */
function row({ leader, preferred }, { name, address, self, role, reachable, lag }) {
  const traits = [role, name === leader && 'leader', name === preferred && 'preferred', self && 'this one'];
  const behind = lag ? `${lag.toLocaleString('en')} behind` : '';
  return h(
    'li',
    { key: name },
    h('p.name', {}, h('b.cut', {}, text(name)), h('span.end.you', {}, reachable ? behind : 'unreachable')),
    h('p.soft', {}, traits.filter(Boolean).join(', '), ' · ', text(address)),
  );
}

/** It may begin with the name of a machine, which keeps its case.
 * @param {string} advice */
const adviceRow = advice => h('p.notice.warn', {}, h('span', {}, withCode(advice)));

export const clusterTrouble = () =>
  cluster()?.available === false && [
    'Claims, locks and once-only operations are unavailable here. ',
    h('a.link', { href: '#machines' }, 'See the machines'),
  ];

export function machinesSection() {
  const all = cluster();
  if (!all) return null;
  const { bytes, quota_bytes } = all.ledger;
  const note = bytes && quota_bytes ? `the ledger is ${Math.floor((100 * bytes) / quota_bytes)} % full` : '';
  return section(
    { id: 'machines', title: 'Machines', note },
    all.advice.map(adviceRow),
    h(
      'ul',
      {},
      all.machines.map(one => row(all, one)),
    ),
  );
}
