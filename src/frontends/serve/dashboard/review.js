// The way from the report through its tasks, and through the parts of each.

import { h } from './dom.js';
import { href } from './parts.js';
import { draw } from './store.js';

/** A task's address names one of these, or none for its story. */
const PARTS = [
  { part: '', label: 'Summary', key: 's' },
  { part: 'diff', label: 'Diff', key: 'd' },
  { part: 'transcript', label: 'Transcript', key: 't' },
  { part: 'check', label: 'Check', key: 'c' },
];

/** The tasks as the report last listed them. An answer may take one off that list, but it keeps its place here.
 * @type {string[]} */
let order = [];

/** Reads the whole order, if the report has listed only a part of it. @type {(() => Promise<string[]>) | undefined} */
let readAll;
let isWhole = true;

/** @param {string[]} tasks @param {typeof readAll} reader */
export function reviewInOrder(tasks, reader) {
  order = [...new Set(tasks)];
  readAll = reader;
  isWhole = !reader;
}

/** The walk goes through all tasks, so its first step reads the rest. */
async function completeOrder() {
  const [reader, known] = [readAll, order];
  readAll = undefined;
  const all = (await reader?.()) ?? [];
  if (order !== known || all.length === 0) return;

  order = [...new Set([...all, ...known])];
  isWhole = true;
  draw();
}

/** @param {string} task @param {string} part */
const address = (task, part) => href(part ? { task, [part]: '' } : { task });

/** keys.js follows the link that has the `data-key` of a pressed key.
 * @param {string} label @param {string} key @param {Props} props */
const keyed = (label, key, props) =>
  h('a', { ...props, 'data-key': key }, label, ' ', h('kbd', { 'aria-hidden': true }, key));

export const firstTask = () =>
  order.length > 0 && keyed('Review the tasks', 'j', { class: 'button', href: address(order[0], '') });

/** For a row of the report.
 * @param {string} task */
export const partLinks = task =>
  PARTS.slice(1).map(({ part, label }) =>
    h('a.link', { href: address(task, part), 'aria-label': `${label} of task ${task}` }, label),
  );

/** @param {string} task @param {string} shown The part. It stays the same for the next task. */
export function reviewBar(task, shown) {
  if (readAll) completeOrder();
  const place = order.indexOf(task);
  const previous = order[place - 1];
  const next = order[place + 1];
  const parts = PARTS.map(({ part, label, key }) =>
    keyed(label, key, { href: address(task, part), 'aria-current': part === shown && 'page' }),
  );
  const steps = place >= 0 && [
    keyed('Report', 'r', { href: '#report' }),
    h('span.soft', {}, `${place + 1} of ${isWhole ? '' : 'more than '}${order.length}`),
    previous && keyed('Previous', 'k', { href: address(previous, shown) }),
    next && keyed('Next', 'j', { href: address(next, shown) }),
  ];
  return h('div.review-bar', {}, h('p', {}, parts), steps && h('p', {}, steps));
}
