// One task, with all that belongs to it.

import { button, outcome, withArguments } from './actions.js';
import { answers } from './answers.js';
import { diffView } from './diff_view.js';
import { find, h } from './dom.js';
import { bound, discard, draft } from './fields.js';
import { icon } from './icons.js';
import { block, capital, details, failure, group, href, more, sheet, taskLink, terminal, text, time } from './parts.js';
import { reviewBar } from './review.js';
import { read, update } from './store.js';
import { taskActions } from './task_forms.js';
import { attemptLine, attemptList, taskOutcome } from './task_story.js';
import { undoForm } from './task_undo.js';
import { historyOf, isOfAttempt, messagesAbout } from './timeline.js';
import { transcriptView } from './transcript.js';
import { caseAt, caseBefore, cases, reservedBy, titleOf } from './workspace.js';

/** The task whose history and internal steps the person has asked for. */
const state = { inFull: '' };

/** @param {View[]} items */
const lines = items => items.map(item => h('p', {}, item));

/** @param {WholeTask} task @param {boolean} inFull */
function facts(task, inFull) {
  const chain = read('chain', [String(task.seq)]).data?.tasks ?? [];
  const all = read('op list', [`--task=${task.seq}`]).data ?? [];
  const operations = all.filter(one => inFull || !isOfAttempt(one.key));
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

/** The answers to the task's own case, or else the way to a case that holds it up.
 * @param {WholeTask} task */
function waitsForYou(task) {
  const own = cases().find(one => one.evidence.task && one.subject === String(task.seq));
  const waits = own ?? caseAt(task) ?? caseBefore(task);
  if (!waits) return null;

  const isToldAbove = ['failed', 'review'].includes(waits.kind);
  return [
    h(
      'a.notice.warn',
      { href: href({ case: waits.id }) },
      icon(waits.kind),
      h('span', {}, 'Waits for you: ', text(titleOf(waits))),
    ),
    own && !isToldAbove && details(own.evidence.shown.map(row => [capital(row.label), block(row.text)])),
    own && answers(own, false, () => find('dialog > div')?.focus(), 'sheet'),
  ];
}

/** @param {WholeTask} task */
const decisions = task => [waitsForYou(task), undoForm(task)];

/** @param {WholeTask} task @param {Attempt[] | undefined} attempts */
function story(task, attempts) {
  const id = String(task.seq);
  const inFull = state.inFull === id;
  return [
    taskOutcome(task, inFull),
    attemptList(task, attempts ?? [], inFull),
    decisions(task),
    facts(task, inFull),
    attempts?.length === 0 && terminal('', read('output', ['--', id]).data?.output),
    taskActions(task),
    comments(task),
    messagesAbout(task),
    more(inFull ? 'Hide the history' : 'Show the history', () => update(state, { inFull: inFull ? '' : id })),
    inFull && historyOf(`--task=${id}`),
  ];
}

/** @param {Attempt[]} attempts @param {string} part @param {string} number "": the last one that was no review. */
function ofAttempt(attempts, part, number) {
  const lastWork = attempts.findLast(one => !one.review) ?? attempts.at(-1);
  const shown = attempts.find(one => String(one.attempt) === number) ?? lastWork;
  if (!shown) return h('p.soft', {}, 'This machine keeps no attempt of this task.');

  const others = attempts.filter(one => one !== shown);
  /** @param {Attempt} one */
  const link = one =>
    h('a.link', { href: href({ task: one.task, [part]: String(one.attempt) }) }, `Attempt ${one.attempt}`);
  return [
    attemptLine(shown, part),
    others.length > 0 && h('p.holds.soft', {}, 'Also:', others.map(link)),
    transcriptView(shown, part === 'check'),
  ];
}

/** @param {WholeTask} task @param {string} part @param {string} number */
function content(task, part, number) {
  if (part === 'diff') return [diffView(task), decisions(task)];

  const { data, error } = read('output --attempts', ['--', String(task.seq)]);
  if (part !== 'transcript' && part !== 'check') return story(task, data?.attempts);
  return [failure(error), data && ofAttempt(data.attempts, part, number), decisions(task)];
}

/** @param {string} id @param {string} attempt @param {string} part See review.js. */
export function taskSheet(id, attempt, part) {
  const { data: task, error } = read('show', ['--', id]);
  if (!task) return sheet('Task', text(`#${id}`), reviewBar(id, part), failure(error));

  return sheet(
    [icon(task.state), text(`#${task.seq} · ${task.state}${task.holder && ` by ${task.holder}`}`)],
    text(task.title),
    reviewBar(id, part),
    task.in_queue?.request?.address && h('p.soft', {}, text(task.in_queue.progress)),
    content(task, part, attempt),
    outcome('sheet'),
  );
}
