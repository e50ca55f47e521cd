// "Replicas": when each one last synced. A workspace that is not shared has no such section.

import { h } from './dom.js';
import { age, count, duration, section, text } from './parts.js';
import { status } from './workspace.js';

/** @param {Backlog} backlog */
const failedSync = ({ remote, failed_at, failure }) =>
  failed_at &&
  h('p.bad', {}, 'The last sync with ', text(remote), ` failed ${age(failed_at)} ago: `, text(failure ?? ''));

/** @param {Reads['status']} all @param {Replica} one */
function row({ stats, unsent }, { id, name, self }) {
  const sync = stats.syncs.find(other => other.id === id);
  const unsentRecords = self ? Math.max(0, ...unsent.map(remote => remote.records)) : 0;
  return h(
    'li',
    { key: id },
    h(
      'p.name',
      {},
      h('b.cut', {}, text(name || id)),
      self && h('span.soft', {}, 'this one'),
      h('span.end', {}, sync ? `synced ${duration(sync.age_ms)} ago` : 'no sync known'),
    ),
    self && unsent.map(failedSync),
    unsentRecords > 0 && h('p.soft', {}, `${count(unsentRecords, 'record')} not sent yet`),
  );
}

export function replicasSection() {
  const all = status().data;
  if (!all) return null;

  const others = all.replicas.filter(one => !one.self);
  if (others.length + all.stats.syncs.length + all.unsent.length === 0) return null;

  // `replicas` lacks this one until it has a record.
  const replicas = [{ id: all.replica, name: all.name, self: true }, ...others];
  const note = others.length > 0 && !all.cluster && 'For another replica, the time is that of its newest record here.';
  return section(
    { id: 'replicas', title: 'Replicas', note },
    h(
      'ul',
      {},
      replicas.map(one => row(all, one)),
    ),
  );
}
