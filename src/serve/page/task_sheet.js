// One task, with all that belongs to it.

import { button, outcome, withArguments } from './actions.js';
import { h } from './dom.js';
import { bound, discard, draft } from './fields.js';
import { icon } from './icons.js';
import { block, details, failure, group, href, sheet, taskLink, terminal, text, time } from './parts.js';
import { read } from './store.js';
import { taskActions } from './task_forms.js';
import { historyOf, messagesAbout } from './timeline.js';
import { caseAt, caseBefore, reservedBy, titleOf } from './workspace.js';

/** @param {View[]} items */
const lines = items => items.map(item => h('p', {}, item));

/** @param {WholeTask} task */
function facts(task) {
  const chain = read('chain', [String(task.seq)]).data?.tasks ?? [];
  const operations = read('op list', [`--task=${task.seq}`]).data ?? [];
  const files = new Set([
    ...(task.holder ? reservedBy(task.holder) : []),
    ...(task.left?.reserved ?? []),
    ...(task.left?.uncommitted ?? []),
  ]);
  return details([
    ['Every', task.every && text(`${task.every} (${task.tz})`)],
    ['Next times', lines((task.recurring?.next ?? []).map(time))],
    ['Last time', task.recurring?.last && [taskLink(task.recurring.last), ' ', time(task.recurring.time)]],
    ['Occurrence of', task.recurring && !task.every && taskLink({ seq: task.recurring.rule })],
    ['Last result', task.recurring?.previous?.result && block(task.recurring.previous.result)],
    ['Description', task.data && block(task.data)],
    ['Checkpoint', task.checkpoint && block(task.checkpoint)],
    ['Result', task.result && block(task.result)],
    ['Reason', task.reason && block(task.reason)],
    ['Commit', task.commit && [h('code', {}, task.commit.slice(0, 12)), task.branch && [' on ', text(task.branch)]]],
    ['Part of', task.parent && taskLink({ seq: task.parent })],
    ['Waits for', lines(chain.filter(other => other.steps === -1).map(taskLink))],
    ['Holds up', lines(chain.filter(other => other.steps === 1).map(taskLink))],
    ['Chain', chain.length > 1 && h('a.link', { href: href({ chain: String(task.seq) }) }, 'Show it in the graph')],
    ['Files', lines([...files].map(file => text(file)))],
    [
      'Operations',
      lines(
        operations.map(one => [
          h('a.link', { href: href({ operation: one.key }) }, text(one.key)),
          ` ${one.state.replace('_', ' ')}`,
        ]),
      ),
    ],
  ]);
}

/** @param {WholeTask} task */
function comments(task) {
  const subject = `comment ${task.seq}`;
  const form = draft(subject);
  const words = ['comment', ...withArguments([String(task.seq), { text: form.text || 'TEXT' }])];
  const input = h('textarea', {
    ...bound(form, 'text'),
    form: 'comment',
    placeholder: 'Your comment',
    'aria-label': 'Your comment',
    required: true,
  });
  return [
    group('Comments', task.comments.length),
    task.comments.map(one => h('div', {}, h('p.soft', {}, text(one.author), ', ', time(one.time)), block(one.text))),
    input,
    button('Comment', { place: 'sheet', words, done: () => discard(subject) }, { id: 'comment' }),
  ];
}

/** @param {string} id */
export function taskSheet(id) {
  const { data: task, error } = read('show', ['--', id]);
  if (!task) return sheet('Task', text(`#${id}`), failure(error));
  const waits = caseAt(task) ?? caseBefore(task);
  return sheet(
    [icon(task.state), text(`#${task.seq} · ${task.state}${task.holder && ` by ${task.holder}`}`)],
    text(task.title),
    waits &&
      h(
        'a.notice.warn',
        { href: href({ case: waits.id }) },
        icon(waits.kind),
        h('span', {}, 'Waits for you: ', text(titleOf(waits))),
      ),
    facts(task),
    terminal('', read('output', ['--', id]).data?.output),
    taskActions(task),
    comments(task),
    messagesAbout(task),
    group('History'),
    historyOf(`--task=${id}`),
    outcome('sheet'),
  );
}
