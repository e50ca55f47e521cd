// "Tasks": the board, or the graph in its place.

import { act, command, outcome } from './actions.js';
import { h } from './dom.js';
import { bound, search } from './fields.js';
import { remembered } from './filters.js';
import { graph } from './graph.js';
import { icon } from './icons.js';
import { landingQueue } from './landing.js';
import { capital, clock, count, failure, group, href, more, phone, section, taskLink, text, who } from './parts.js';
import { pauseButton, pauseNotices } from './pauses.js';
import { seenState } from './seen.js';
import { read, update } from './store.js';
import { board, caseBefore, coordinatorIsElsewhere, limits, openCount } from './workspace.js';

/** The title of an empty column. @type {Record<Column, string>} */
const TITLES = { waiting: 'Waiting', ready: 'Ready', claimed: 'Claimed', stopped: 'Held', closed: 'Done' };
const STATES_NAMED = 4;
const FIRST_CARDS = 7;
const MORE_CARDS = 30;

export const taskView = remembered('task view', { asGraph: false, centre: '' });
const filter = remembered('tasks', { text: '' });
/** How many cards a person has asked to see. @type {Partial<Record<Column, number>>} */
const lengths = {};
/** The ready tasks do not change during a drag. @type {{task?: Task, over?: Task, among?: Task[]}} */
const drag = {};

/** @param {Task[]} list @param {Task} task @param {Task | undefined} target */
function move(list, task, target) {
  if (!target || target === task) return;
  const side = list.indexOf(target) < list.indexOf(task) ? '--before' : '--behind';
  act({ place: 'tasks', words: ['move', String(task.seq), side, String(target.seq)], seen: seenState(task) });
}

/** @param {Task[]} list @param {Task} task @returns {Props} */
function movable(list, task) {
  const index = list.indexOf(task);
  return {
    class: drag.task && drag.over === task && (index < list.indexOf(drag.task) ? 'drop-before' : 'drop-behind'),
    draggable: true,
    ondragstart: () => Object.assign(drag, { task, among: list }),
    ondragenter: () => update(drag, { over: task }),
    ondragover: event => drag.task && event.preventDefault(),
    ondragend: () => update(drag, { task: undefined, over: undefined, among: undefined }),
    ondrop(event) {
      event.preventDefault();
      if (drag.task) move(list, drag.task, task);
    },
    onkeydown(event) {
      if (!event.altKey || !['ArrowUp', 'ArrowDown'].includes(event.key)) return;
      event.preventDefault();
      move(list, task, list[event.key === 'ArrowUp' ? index - 1 : index + 1]);
    },
  };
}

/** The last and the next time of a rule.
 * @param {Task} rule */
function timesOf({ recurring }) {
  const last = recurring?.time && `last ${clock(recurring.time)}`;
  const next = recurring?.next[0] && `next ${clock(recurring.next[0])}`;
  return [last, next].filter(Boolean).join(', ');
}

/** Why the task does not move.
 * @param {Task} task @param {Column} column */
function obstacle(task, column) {
  const root = caseBefore(task);
  if (task.state === 'recurring') return h('span.soft', {}, timesOf(task));
  if (task.landing) return h('span.soft', {}, text(task.state));
  if (column === 'stopped') return h('span.cut', { class: task.state === 'failed' ? 'bad' : 'you' }, text(task.state));
  if (root) return h('span.you.cut', {}, 'waits for you: ', root.evidence.task && '#', text(root.subject));
  if (task.state === 'deferred' && task.not_before)
    return h('span.soft', {}, `deferred until ${clock(task.not_before)}`);
  if (task.waits === 0) return null;
  const named = task.waits === task.depends.length && !task.group;
  return h(
    'span.soft.cut',
    {},
    'after ',
    named ? task.depends.map(id => `#${id}`).join(', ') : count(task.waits, 'task'),
  );
}

/** @param {Task} task @param {Column} column */
function card(task, column) {
  if (column === 'closed') return taskLink(task);
  return h(
    'a.card',
    { href: href({ task: String(task.seq) }), draggable: 'false' },
    h(
      'span.name',
      {},
      icon(task.state, task.state),
      h('span.soft', {}, `#${task.seq}`),
      task.priority !== 2 && h('b', { title: 'Priority' }, `P${task.priority}`),
      h('span.soft.cut.end', {}, task.holder ? who(task.holder) : task.agent && ['for ', who(task.agent)]),
    ),
    h('span.clamp', {}, text(task.title)),
    obstacle(task, column),
  );
}

/** A column may hold several states. Its title names them as `strata list` does.
 * @param {Reads['board']} columns @param {Column} name */
function titleOf(columns, name) {
  const states = [...new Set(columns[name].tasks.map(task => task.state))].sort();
  const named = states.length > STATES_NAMED ? [...states.slice(0, STATES_NAMED), 'other'] : states;
  return capital(new Intl.ListFormat('en', { type: 'disjunction' }).format(named)) || TITLES[name];
}

/** @param {Reads['board']} columns @param {Column} name */
function column(columns, name) {
  const length = lengths[name] ?? (phone.matches || name === 'closed' || name === 'stopped' ? 4 : FIRST_CARDS);
  const list = (name === 'ready' && drag.among) || columns[name].tasks;
  const rest = columns[name].count - length;
  const isUnknown = name === 'claimed' && coordinatorIsElsewhere();
  function extend() {
    limits.board = Math.max(limits.board, length + MORE_CARDS);
    update(lengths, { [name]: length + MORE_CARDS });
  }
  return h(
    'div.column',
    { id: name },
    group(titleOf(columns, name), isUnknown ? undefined : columns[name].count),
    h(
      'ul',
      {},
      list
        .slice(0, length)
        .map(task => h('li', { key: task.seq, ...(name === 'ready' && movable(list, task)) }, card(task, name))),
    ),
    isUnknown ? h('p.soft', {}, 'Known only on the coordinator') : list.length === 0 && h('p.soft', {}, 'None'),
    rest > 0 && more(`${rest.toLocaleString('en')} more`, extend),
    length > MORE_CARDS && more('Fewer', () => update(lengths, { [name]: undefined })),
  );
}

function content() {
  const words = filter.text.trim();
  // One card more than the board shows, because a key can move the last one behind it.
  const limit = taskView.asGraph || Object.values(lengths).some(Boolean) ? limits.board : FIRST_CARDS + 1;
  const found = words ? read('board', [`--limit=${limit}`, '--', words], 'found tasks').data : undefined;
  const columns = found ?? board().data;
  if (!columns) return null;
  const tasks = Object.values(columns).flatMap(one => one.tasks);
  if (tasks.length === 0 && found) return h('p.soft', {}, 'No task matches.');
  if (tasks.length === 0) return h('div.calm', {}, h('b', {}, 'No tasks yet.'), command(['add', 'build the backend']));
  const match = found && (tasks.find(task => String(task.seq) === words.replace('#', '')) ?? tasks[0]);
  if (taskView.asGraph) return graph(String(match?.seq ?? taskView.centre), showChain);
  return h(
    'div.board',
    {},
    column(columns, 'waiting'),
    column(columns, 'ready'),
    column(columns, 'claimed'),
    h('div', {}, columns.stopped.count > 0 && column(columns, 'stopped'), column(columns, 'closed')),
  );
}

/** @param {string} centre "": the whole graph. */
export function showChain(centre) {
  filter.text = '';
  update(taskView, { asGraph: true, centre });
}

export function tasksSection() {
  const { data, error } = board();
  /** @param {string} label @param {boolean} asGraph */
  const mode = (label, asGraph) =>
    h(
      'button',
      { 'aria-pressed': String(taskView.asGraph === asGraph), onclick: () => update(taskView, { asGraph }) },
      label,
    );
  const tools = [
    search('Find a task', bound(filter, 'text')),
    h('div.switch', {}, mode('Board', false), mode('Graph', true)),
    h('a.button', { href: '#add' }, 'Add a task'),
    pauseButton(),
  ];
  const note = data && `${openCount().toLocaleString('en')} to do, ${data.closed.count.toLocaleString('en')} finished`;
  return section(
    { id: 'tasks', title: 'Tasks', note, tools },
    failure(error),
    pauseNotices(),
    landingQueue(data),
    content(),
    outcome('tasks'),
  );
}
