// What a task waits for: changing that, and what cancelling it does to the tasks that wait for it.

import { button } from './actions.js';
import { h } from './dom.js';
import { bound, discard, draft } from './fields.js';
import { count, text } from './parts.js';
import { seenTask } from './seen.js';
import { read } from './store.js';

const TASKS_NAMED = 5;

/** The unfinished tasks that wait for this one, directly. Undefined until they are read.
 * @param {string} id */
export function dependentsOf(id) {
  const { data } = read('chain', [id]);
  if (!data) return undefined;

  const tasks = data.tasks.filter(one => one.depends.map(String).includes(id));
  const isCut = data.more && data.tasks.every(one => Math.abs(one.steps) <= 1);
  return { tasks, isCut, isGroup: data.tasks.some(one => one.steps === 0 && one.group) };
}

/** What the operator has to know before a command, if that cancels a task.
 * @param {string[]} argv @returns {{warning?: View, waits?: boolean}} */
export function beforeCancel([command, ...words]) {
  const id = words.find(word => /^\d/.test(word));
  if (command !== 'cancel' || !id) return {};

  const dependents = dependentsOf(id);
  if (!dependents) return { waits: true };

  const { tasks, isCut, isGroup } = dependents;
  const named = tasks
    .slice(0, TASKS_NAMED)
    .map((one, index) => [index > 0 && ', ', text(`#${one.seq} ${one.title}`, 40)]);
  const waiting = tasks.length > 0 && [
    `If you cancel it, ${isCut ? 'at least ' : ''}${count(tasks.length, 'task')} can start without it: `,
    named,
    tasks.length > TASKS_NAMED ? ', …' : '. ',
  ];
  return { warning: (waiting || isGroup) && [waiting, isGroup && ' Its open subtasks are cancelled with it.'] };
}

/** @param {WholeTask} task */
export function dependencyActions(task) {
  const id = String(task.seq);
  const subject = `dependency ${id}`;
  const form = draft(subject);
  const common = { place: 'sheet', seen: seenTask(id, { state: task.state, depends: task.depends }) };

  const other = form.other?.trim().replace(/^#/, '') || 'NUMBER';
  const label = 'The number of a task';
  const input = h('input', { ...bound(form, 'other'), 'aria-label': label, placeholder: label, required: true });
  return [
    task.depends.map(one =>
      button(
        `Stop waiting for #${one}`,
        { ...common, words: ['dep', 'remove', id, String(one)] },
        { key: String(one) },
      ),
    ),
    button('Wait for', { ...common, words: ['dep', 'add', id, other], done: () => discard(subject) }, { input }),
  ];
}
