// Adding a task, and changing one.

import { button, outcome, withArguments } from './actions.js';
import { find, h } from './dom.js';
import { canSave, changedFields, discardForm, disputes, editedInput, editForm } from './edit_form.js';
import { field, select } from './fields.js';
import { more, sheet } from './parts.js';
import { pick, seenState, seenTask } from './seen.js';
import { draw } from './store.js';
import { beforeCancel, dependencyActions, dependentsOf } from './task_dependencies.js';
import { board } from './workspace.js';

const place = 'sheet';

const PRIORITIES = [['0', '0, first'], ['1'], ['2'], ['3'], ['4', '4, last']];

/** The fields have the names of their options. */
const LABELS = {
  title: 'Title',
  data: 'Description',
  priority: 'Priority',
  for: 'For',
  after: 'After',
  every: 'Every',
};
/** The member of a task that each field shows. @type {Record<string, keyof WholeTask>} */
const MEMBERS = { title: 'title', data: 'data', priority: 'priority', for: 'agent', every: 'every' };

/** @param {import('./edit_form.js').EditForm} form */
function taskFields(form) {
  const { saved } = form;
  /** @param {string} name */
  const props = name => editedInput(form, name);
  return [
    field(LABELS.title, h('input', { ...props('title'), required: true, autofocus: !saved.title })),
    field(LABELS.data, h('textarea', props('data'))),
    h(
      'div.fields',
      {},
      field(LABELS.priority, select(LABELS.priority, props('priority'), PRIORITIES)),
      field(LABELS.for, h('input', { ...props('for'), list: 'agent-names', placeholder: 'any agent' })),
      'after' in saved && field(LABELS.after, h('input', { ...props('after'), placeholder: '41, 42' })),
      'every' in saved && field(LABELS.every, h('input', { ...props('every'), placeholder: '0 7 * * *' })),
    ),
    disputes(form, LABELS),
  ];
}

/** @param {string} name @param {string} value @returns {Word[]} */
function option(name, value) {
  if (name === 'after') return ['--after', value.replaceAll('#', '').trim()];
  return [`--${name}`, ['data', 'title'].includes(name) ? { text: value } : value];
}

export function addSheet() {
  const form = editForm('new task', { title: '', data: '', priority: '2', for: '', after: '', every: '' });
  const options = changedFields(form).flatMap(name => (name === 'title' ? [] : option(name, form.typed[name])));
  const words = ['add', ...withArguments([{ text: form.typed.title || 'TITLE' }], options)];
  function done() {
    discardForm('new task');
    find('dialog input')?.focus();
  }
  return sheet(
    'Task',
    'Add a task',
    taskFields(form),
    button('Add', { place, words, seen: null, done }, { id: 'save' }),
    outcome('sheet'),
  );
}

/** @param {WholeTask} task */
function changeForm(task) {
  const subject = `task ${task.seq}`;
  /** @type {Record<string, string>} */
  const saved = { title: task.title, data: task.data ?? '', priority: String(task.priority), for: task.agent };
  if (task.every) saved.every = task.every;

  const form = editForm(subject, saved);
  const changed = changedFields(form);
  const members = changed.map(name => MEMBERS[name]);
  const save = {
    place,
    words: ['update', String(task.seq), ...changed.flatMap(name => option(name, form.typed[name]))],
    seen: seenTask(task.seq, pick(task, members)),
    done: () => discardForm(subject),
  };
  function discardChanges() {
    discardForm(subject);
    draw();
  }

  return [
    taskFields(form),
    button('Save', save, { id: 'save', disabled: !canSave(form) }),
    changed.length > 0 && more('Discard my changes', discardChanges),
  ];
}

/** Reopening clears a reason and the attempts, and takes back nothing that the cancellation has set off.
 * So it is an exact undo only for a task that had none of these.
 * @param {WholeTask} task */
function reopeningIsExact(task) {
  const isOpen = ['ready', 'waiting', 'deferred'].includes(task.state);
  const isPlain = !task.group && task.parent === null && !task.recurring && !task.undoes;
  const isUntried = task.retries === 0 && !task.reason && !task.result;
  return isOpen && isPlain && isUntried && dependentsOf(String(task.seq))?.tasks.length === 0;
}

/** @param {WholeTask} task */
function cancelButton(task) {
  const id = String(task.seq);
  const words = ['cancel', id];
  const reopen = { words: ['reopen', id], seen: seenTask(id, { state: 'cancelled' }) };
  const undo = reopeningIsExact(task) ? reopen : undefined;
  return button('Cancel the task', { place, words, seen: seenState(task), undo }, beforeCancel(words));
}

/** @param {WholeTask} task @param {string[]} offered The commands that have a button further up. */
export function taskActions(task, offered) {
  const id = String(task.seq);
  /** @param {string} label @param {string[]} words */
  const offer = (label, ...words) => button(label, { place, words, seen: seenState(task) });

  // An undo that was called off cannot be reopened.
  if (task.undoes && task.state === 'cancelled') return null;
  if (['done', 'cancelled'].includes(task.state)) return h('div.decide', {}, offer('Reopen', 'reopen', id));

  const first = String(board().data?.ready.tasks[0]?.seq ?? id);
  const hasFailed = task.state === 'failed';
  return h(
    'div.decide',
    {},
    changeForm(task),
    !task.every && dependencyActions(task),
    task.state === 'ready' && first !== id && offer('Move to the top', 'move', id, '--before', first),
    hasFailed && !offered.includes('reopen') && offer('Reopen', 'reopen', id),
    hasFailed && offer('Restart from scratch', 'reopen', id, '--fresh'),
    task.every && [
      offer('Start now', 'update', id, '--start-now'),
      task.state === 'recurring'
        ? offer('Pause the rule', 'update', id, '--state', 'paused')
        : offer('Resume the rule', 'update', id, '--state', 'open'),
    ],
    task.holder && !offered.includes('release') && offer('Release the claim', 'release', id, '--force'),
    !offered.includes('cancel') && cancelButton(task),
  );
}
