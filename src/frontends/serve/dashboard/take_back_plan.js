// What `revert --since` takes back, and what it has to leave.

import { h } from './dom.js';
import { block, count, text, time } from './parts.js';

/** @param {TakenBack} plan */
const irreversible = plan => Object.entries(plan.irreversible).filter(([, number]) => number > 0);

/** @param {TakenBack} plan */
export const takesSome = ({ files, tasks, facts, queue_lines }) =>
  queue_lines > 0 || [...files, ...tasks, ...facts].some(one => !['kept', 'dropped'].includes(one.change));

/** @param {TakenBack} plan */
export const leavesSome = plan =>
  plan.files.some(one => one.overlaps > 0 || one.change === 'dropped') ||
  plan.tasks.some(one => one.why) ||
  plan.facts.some(one => one.change === 'kept') ||
  plan.on_hold.length > 0 ||
  irreversible(plan).length > 0;

/** @param {string} subject @param {View[]} fate */
const row = (subject, ...fate) => h('li', {}, h('b', {}, text(subject)), ': ', fate);

/** @param {TakenBack['files'][0]} one */
const fileRow = ({ file, change, overlaps, later_lines = [], presumed }) =>
  row(
    file,
    change === 'dropped' ? 'kept, because its versions are dropped' : change,
    presumed && h('span.you', {}, '; its author is only presumed'),
    overlaps > 0 && `; keeps ${count(overlaps, 'later change')} of others`,
    later_lines.length > 0 && h('div.soft', {}, block(later_lines.join('\n'))),
  );

/** @param {TakenBack} plan */
export const planRows = plan => [
  plan.files.map(fileRow),
  plan.on_hold.map(file => row(file, 'on hold, so it stays as it is on this machine; answer its pending item first')),
  plan.tasks.map(one => row(`#${one.task} ${one.title}`, one.change, one.why && ` (${one.why})`)),
  plan.facts.map(one => row(`${one.entity} ${one.attribute}`, one.change)),
  plan.queue_lines > 0 && row('The queue', count(plan.queue_lines, 'line'), ' reverted'),
  irreversible(plan).map(([kind, number]) => row(kind, number, ' cannot be taken back')),
  plan.machines.map(one => row(one.replica, 'may have unsent changes', one.heard && [' since ', time(one.heard)])),
];
