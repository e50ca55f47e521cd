// A replica: its state as `strata status` words it, its version and agents, and the changes that it lacks.

import { h } from './dom.js';
import { icon } from './icons.js';
import { capital, count, details, href, text, time, who, withCode } from './parts.js';

const NAMES_SHOWN = 8;

/** A state that this file does not know must not look good. @type {Record<string, {shape: string, tone: string}>} */
const LOOKS = {
  up_to_date: { shape: 'done', tone: 'good' },
  behind: { shape: 'deferred', tone: 'you' },
  unsent: { shape: 'deferred', tone: 'you' },
  silent: { shape: 'silent', tone: 'you' },
  blocked: { shape: 'failed', tone: 'bad' },
};
const UNKNOWN = { shape: 'waiting', tone: 'soft' };

/** @template Name @param {{count: number, named: Name[]}} list @param {(name: Name) => View} link */
function names({ count, named }, link) {
  const shown = named.slice(0, NAMES_SHOWN).map((name, index) => [index > 0 && ', ', link(name)]);
  const rest = count - shown.length;
  return shown.length > 0 && [shown, rest > 0 && `, and ${rest.toLocaleString('en')} more`];
}

/** @param {string} file */
const fileLink = file => h('a.link', { href: href({ file, show: 'history' }) }, text(file));

/** @param {{id: string, title: string}} task */
const titleLink = ({ id, title }) => h('a.link', { href: href({ task: id }) }, `#${id} `, text(title, 40));

/** @param {Changes} changes */
function changeList({ files, deleted_files, tasks, messages, facts, archived }) {
  const others = [
    messages > 0 && count(messages, 'message'),
    facts > 0 && count(facts, 'fact'),
    archived > 0 && count(archived, 'archived record'),
  ];
  return details([
    ['Files', names(files, fileLink)],
    ['Deletions', names(deleted_files, fileLink)],
    ['Tasks', names(tasks, titleLink)],
    ['Other', others.filter(Boolean).join(', ')],
  ]);
}

/** @param {string} name @param {boolean} self */
export const replicaName = (name, self) =>
  h('p.name', {}, icon('machine'), h('b.cut', {}, text(name)), self && h('span.soft', {}, 'this one'));

/** @param {ReplicaState} one */
function stateLine(one) {
  const { shape, tone } = LOOKS[one.state] ?? UNKNOWN;
  return h('p.state', { class: tone }, icon(shape), h('span', {}, withCode(capital(one.text))));
}

/** @param {ReplicaState} one */
export const replicaRow = one => h('li', { key: one.id }, replicaName(one.name, one.self), stateLine(one));

/** Of another machine, only its last heartbeat shows that the service ran. @param {ReplicaState} one */
function syncing({ self, service, service_stopped, heartbeat_at, may_be_off, left }) {
  if (left) return withCode('Only on request, after `strata uninit`');
  if (service_stopped) return withCode('The service is not running; `strata status` shows how to start it');
  if (!service) return false;
  if (self) return 'In the background';

  const known = heartbeat_at ? ['A service, last heard from at ', time(heartbeat_at)] : 'A service is set up';
  return [known, may_be_off && '; the machine may be off'];
}

/** @param {ReplicaState} one */
export function replicaCard(one) {
  const changes = one.lacks ?? one.unsent;
  const list = changes && changeList(changes);
  const agents = one.agents.map((agent, index) => [
    index > 0 && ', ',
    h('a.link', { href: href({ agent }) }, who(agent, one.name)),
  ]);
  return h(
    'li.replica',
    { key: one.id },
    replicaName(one.name, one.self),
    stateLine(one),
    details([
      ['Version', one.version ? text(one.version) : 'Unknown'],
      ['Agents', agents],
      ['Remote', one.remote && text(one.remote)],
      ['Sync', syncing(one)],
    ]),
    list && h('div.lacks', {}, h('b', {}, one.self ? 'Not sent yet' : 'Has not confirmed'), list),
  );
}
