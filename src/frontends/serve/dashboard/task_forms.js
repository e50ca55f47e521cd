// Adding a task, and changing one.

import { button, outcome, withArguments } from './actions.js';
import { find, h } from './dom.js';
import { bound, discard, draft, field, select } from './fields.js';
import { sheet } from './parts.js';
import { board } from './workspace.js';

const PRIORITIES = [['0', '0, first'], ['1'], ['2'], ['3'], ['4', '4, last']];

/** The fields have the names of their options.
 * @param {Record<string, string>} form @param {Record<string, string>} saved */
function fields(form, saved) {
  /** @param {string} name */
  const props = name => ({ ...bound(form, name, saved[name]), form: 'save' });
  return [
    field('Title', h('input', { ...props('title'), required: true, autofocus: !saved.title })),
    field('Description', h('textarea', props('data'))),
    h(
      'div.fields',
      {},
      field('Priority', select('Priority', props('priority'), PRIORITIES)),
      field('For', h('input', { ...props('for'), list: 'agent-names', placeholder: 'any agent' })),
      'after' in saved && field('After', h('input', { ...props('after'), placeholder: '41, 42' })),
      'every' in saved && field('Every', h('input', { ...props('every'), placeholder: '0 7 * * *' })),
    ),
  ];
}

/** Only what the person has changed, so that an agent's change to another field stays.
 * @param {Record<string, string>} form @param {Record<string, string>} saved @returns {Word[]} */
const options = (form, saved) =>
  Object.entries(form).flatMap(([name, value]) =>
    value === saved[name] ? [] : [`--${name}`, ['data', 'title'].includes(name) ? { text: value } : value],
  );

export function addSheet() {
  const form = draft('new task');
  const blank = { title: '', data: '', priority: '2', for: '', after: '', every: '' };
  const { title, after = '', ...rest } = form;
  const numbers = after
    .split(/[\s,#]+/)
    .filter(Boolean)
    .join(',');
  const words = ['add', ...withArguments([{ text: title || 'TITLE' }], options({ ...rest, after: numbers }, blank))];
  function done() {
    discard('new task');
    find('dialog input')?.focus();
  }
  return sheet(
    'Task',
    'Add a task',
    fields(form, blank),
    button('Add', { place: 'sheet', words, done }, { id: 'save' }),
    outcome('sheet'),
  );
}

/** @param {WholeTask} rule */
function ruleActions(rule) {
  const id = String(rule.seq);
  const place = 'sheet';
  const pause = ['update', id, '--state', 'paused'];
  const resume = ['update', id, '--state', 'open'];
  return [
    button('Start now', { place, words: ['update', id, '--start-now'] }),
    rule.state === 'recurring'
      ? button('Pause the rule', { place, words: pause, undo: resume })
      : button('Resume the rule', { place, words: resume, undo: pause }),
  ];
}

/** @param {WholeTask} task @param {string[]} offered The commands that have a button further up. */
export function taskActions(task, offered) {
  const id = String(task.seq);
  const place = 'sheet';
  const reopen = button('Reopen', { place, words: ['reopen', id] });
  // An undo that was called off cannot be reopened.
  if (task.undoes && task.state === 'cancelled') return null;
  if (['done', 'cancelled'].includes(task.state)) return h('div.decide', {}, reopen);
  const form = draft(`task ${id}`);
  /** @type {Record<string, string>} */
  const saved = { title: task.title, data: task.data ?? '', priority: String(task.priority), for: task.agent };
  if (task.every) saved.every = task.every;
  const changes = options(form, saved);
  const first = String(board().data?.ready.tasks[0]?.seq ?? id);
  return h(
    'div.decide',
    {},
    fields(form, saved),
    button(
      'Save',
      { place, words: ['update', id, ...changes], done: () => discard(`task ${id}`) },
      { id: 'save', disabled: changes.length === 0 },
    ),
    task.state === 'ready' &&
      first !== id &&
      button('Move to the top', { place, words: ['move', id, '--before', first] }),
    task.state === 'failed' && !offered.includes('reopen') && reopen,
    task.state === 'failed' && button('Restart from scratch', { place, words: ['reopen', id, '--fresh'] }),
    task.every && ruleActions(task),
    task.holder &&
      !offered.includes('release') &&
      button('Release the claim', { place, words: ['release', id, '--force'] }),
    !offered.includes('cancel') &&
      button('Cancel the task', { place, words: ['cancel', id], undo: task.undoes ? undefined : ['reopen', id] }),
  );
}
