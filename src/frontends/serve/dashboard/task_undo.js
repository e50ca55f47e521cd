// Taking a landed task off the target. A dry run first names the tasks that this concerns.

import { button } from './actions.js';
import { post } from './connection.js';
import { find, h } from './dom.js';
import { bound, discard, draft, field } from './fields.js';
import { failure, group, taskLink } from './parts.js';
import { seenTask } from './seen.js';
import { update } from './store.js';
import { status } from './workspace.js';

/** @type {[keyof UndoPlan, string][]} */
const LISTS = [
  ['undone', 'To be reverted on the target branch'],
  ['sharing', 'Landed in the same commits or lines, so they can only go with it'],
  ['dependents', 'Landed, and depending on it'],
  ['waiting', 'Not started, and waiting until it is done again'],
  ['under_way', 'Started on top of its code, and continuing unless you cancel them'],
];

const state = {
  task: '',
  plan: /** @type {Reply<UndoPlan>} */ ({}),
  /** How many tasks were done when the plan was asked for. Any that is done later may depend on this one. */
  doneCount: 0,
  isPlanning: false,
  withDependents: false,
  lands: false,
};

export const forgetUndo = () => Object.assign(state, { task: '' });

const doneCount = () => status().data?.tasks.done ?? 0;

/** @param {Reply<UndoPlan>} plan */
const concerned = ({ data }) => String([data?.sharing, data?.dependents].flatMap(tasks => tasks?.map(one => one.seq)));

/** If other landed tasks are concerned than before, the operator has to agree again.
 * @param {string} task */
async function readPlan(task) {
  const asked = doneCount();
  state.isPlanning = true;
  const plan = await post('api/run', ['undo', task, '--dry-run']);
  const withDependents = state.withDependents && concerned(plan) === concerned(state.plan);
  update(state, { plan, doneCount: asked, isPlanning: false, withDependents });
}

/** @param {string} task */
async function begin(task) {
  Object.assign(state, { task, plan: {}, withDependents: false });
  await readPlan(task);
  find('#undo textarea')?.focus();
}

/** Without either option, the command fails if a dependent task has landed since the dry run.
 * @param {boolean} hasDependents */
function dependentsOption(hasDependents) {
  if (!hasDependents) return [];
  return [state.withDependents ? '--with-dependents' : '--alone'];
}

/** @param {WholeTask} task @param {UndoPlan} lists */
function questions(task, lists) {
  const id = String(task.seq);
  const seen = state.withDependents
    ? { read: ['status'], data: { tasks: { done: state.doneCount } } }
    : seenTask(id, { state: task.state, change: { ranges: task.change?.ranges } });
  const form = draft(`undo ${id}`);
  const hasDependents = lists.dependents.length + lists.sharing.length > 0;
  const options = [...dependentsOption(hasDependents), ...(form.comment ? ['--comment', { text: form.comment }] : [])];
  if (state.lands) options.push('--land');

  function done() {
    discard(`undo ${id}`);
    forgetUndo();
  }

  const alsoDependents = h('input', {
    type: 'checkbox',
    checked: state.withDependents,
    onchange: event => update(state, { withDependents: event.target.checked }),
  });
  const landNow = h('input', {
    type: 'checkbox',
    checked: state.lands,
    onchange: event => update(state, { lands: event.target.checked }),
  });
  return [
    LISTS.map(([name, title]) => lists[name].length > 0 && h('div', {}, group(title), lists[name].map(taskLink))),
    hasDependents && h('label.name', {}, alsoDependents, 'Undo those landed tasks too'),
    h('label.name', {}, landNow, 'Check and land the revert now'),
    field('What was wrong? The next agent reads it.', h('textarea', bound(form, 'comment'))),
    button('Undo, and do it again', { place: 'sheet', words: ['undo', id, '--again', ...options], seen, done }),
    button('Undo, and drop it', { place: 'sheet', words: ['undo', id, '--drop', ...options], seen, done }),
  ];
}

/** @param {WholeTask} task */
export function undoForm(task) {
  if (!task.change?.landed) return null;

  const id = String(task.seq);
  if (state.task === id && state.doneCount !== doneCount() && !state.isPlanning) readPlan(id);

  const { data, error } = state.task === id ? state.plan : {};
  const start = h('button.button', { 'data-key': 'u', onclick: () => begin(id) }, 'Undo…', h('kbd', {}, 'u'));
  return h('div.decide', { id: 'undo' }, data ? questions(task, data) : h('div.holds', {}, start), failure(error));
}
