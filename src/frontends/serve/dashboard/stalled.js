// The tasks that only an operator can move, and that have no pending item. "Needs you" lists them with those items.

import { h } from './dom.js';
import { icon } from './icons.js';
import { count, href, sentence, taskLink, text } from './parts.js';
import { board, stalled } from './workspace.js';

const TASKS_NAMED = 10;

/** A pause stalls many tasks in the same way. They form one item.
 * @returns {StalledItem[]} */
export function stalledItems() {
  /** @type {Map<string, Diagnosis[]>} */
  const groups = new Map();
  for (const task of stalled()) {
    const key = JSON.stringify([task.state, task.why, task.steps]);
    groups.set(key, [...(groups.get(key) ?? []), task]);
  }
  return [...groups.values()].map(tasks => ({ id: `${tasks[0].cause} ${tasks[0].seq}`, tasks }));
}

/** Tasks may join or leave an item, and it is still the same one.
 * @param {StalledItem} one @param {StalledItem} other */
export function isSameItem(one, other) {
  const sharesTask = one.tasks.some(task => other.tasks.some(({ seq }) => seq === task.seq));
  return sharesTask && one.tasks[0].cause === other.tasks[0].cause;
}

/** A hold is deliberate, so it blocks work only if another task waits for it. In doubt, it counts as blocking.
 * @param {StalledItem} item */
export function blocksWork({ tasks: [{ seq, cause }] }) {
  const { waiting, stopped } = board().data ?? {};
  const held = stopped?.tasks.find(task => task.seq === seq);
  if (cause !== 'on_hold' || !held || !waiting) return true;

  const isCut = waiting.count > waiting.tasks.length;
  const isInGroup = held.group || held.parent !== null;
  return isCut || isInGroup || waiting.tasks.some(task => task.depends.includes(seq));
}

/** It may have more tasks than the list of pending items has room for.
 * @param {StalledItem} item */
export const stalledCount = ({ tasks }) => tasks[0].alike ?? tasks.length;

/** @param {StalledItem} item */
function titleOf(item) {
  const { tasks } = item;
  const all = stalledCount(item);
  if (all === 1) return `#${tasks[0].seq} ${tasks[0].title}`;

  const named = tasks.slice(0, TASKS_NAMED).map(task => `#${task.seq}`);
  return `${count(all, 'task')}: ${named.join(', ')}${all > named.length ? ', …' : ''}`;
}

/** A paused task is "ready", and that icon would suggest that all is well.
 * @param {Diagnosis} task */
const iconOf = task => icon(task.state === 'landing' ? 'unlanded' : 'held');

/** @param {StalledItem} item */
export function stalledRow(item) {
  const [first] = item.tasks;
  return [iconOf(first), h('span.clamp', {}, text(titleOf(item))), h('span.soft.below.clamp', {}, sentence(first.why))];
}

/** @param {StalledItem} item */
export function stalledDetails(item) {
  const [first] = item.tasks;
  const unlisted = stalledCount(item) - item.tasks.length;
  return [
    h(
      'header',
      {},
      h('p.kind', {}, iconOf(first), 'Stalled task', h('span.soft', {}, '· ', text(first.state))),
      h('h3', {}, text(titleOf(item))),
      h('p.meanwhile', {}, sentence(first.why)),
    ),
    stalledCount(item) === 1
      ? h('a.link', { href: href({ task: String(first.seq) }) }, 'The task and its history')
      : h('div', {}, item.tasks.map(taskLink), unlisted > 0 && h('p.soft', {}, `and ${count(unlisted, 'more task')}`)),
  ];
}
