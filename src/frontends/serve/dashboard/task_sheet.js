// One task, with all that belongs to it.

import { button, outcome, withArguments } from './actions.js';
import { answers } from './answers.js';
import { diffView } from './diff_view.js';
import { find, h } from './dom.js';
import { shownDetails } from './evidence.js';
import { bound, discard, draft } from './fields.js';
import { icon } from './icons.js';
import { details, failure, group, href, more, prose, sheet, taskLink, terminal, text, time, who } from './parts.js';
import { reviewBar } from './review.js';
import { needsTerminal, stepList, terminalStep } from './steps.js';
import { read, update } from './store.js';
import { taskActions } from './task_forms.js';
import { attemptLine, attemptList, taskOutcome } from './task_story.js';
import { undoForm } from './task_undo.js';
import { historyOf, isOfAttempt, messagesAbout } from './timeline.js';
import { transcriptView } from './transcript.js';
import { caseAt, caseBefore, cases, reservedBy, titleOf } from './workspace.js';

/** The task whose history and internal steps the person has asked for. */
const state = { inFull: '' };

/** The button that was pressed is about to go. */
const keepFocus = () => find('dialog > div')?.focus();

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
  const isOver = ['done', 'cancelled'].includes(task.state);
  return details([
    ['Every', task.every && text(`${task.every} (${task.tz})`)],
    ['Next times', lines((task.recurring?.next ?? []).map(time))],
    ['Last time', task.recurring?.last && [taskLink(task.recurring.last), ' ', time(task.recurring.time)]],
    ['Occurrence of', task.recurring && !task.every && taskLink({ seq: task.recurring.rule })],
    ['Last result', task.recurring?.previous?.result && prose(task.recurring.previous.result)],
    ['Description', task.data && prose(task.data)],
    ['Checkpoint', task.checkpoint && prose(task.checkpoint)],
    ['Commit', task.commit && [h('code', {}, task.commit.slice(0, 12)), task.branch && [' on ', text(task.branch)]]],
    ['Subtask of', task.parent && taskLink({ seq: task.parent })],
    [isOver ? 'Depends on' : 'Waits for', lines(chain.filter(other => other.steps === -1).map(taskLink))],
    [isOver ? 'Needed by' : 'Blocks', lines(chain.filter(other => other.steps === 1).map(taskLink))],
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
    task.comments.map(one => h('div', {}, h('p.soft', {}, who(one.author), ', ', time(one.time)), prose(one.text))),
    input,
    button('Comment', { place: 'sheet', words, seen: null, done: () => discard(subject) }, { id: 'comment' }),
  ];
}

/** @param {WholeTask} task */
const ownCase = task => cases().find(one => one.evidence.task && one.subject === String(task.seq));

/** The answers to the task's own case, or else the way to a case that holds it up.
 * @param {WholeTask} task */
function waitsForYou(task) {
  const own = ownCase(task);
  const waits = own ?? caseAt(task) ?? caseBefore(task);
  if (!waits) return null;

  const isToldAbove = ['failed', 'review'].includes(waits.kind);
  return [
    h(
      'a.notice.warn',
      { href: href({ case: waits.id }) },
      icon(waits.kind),
      h('span', {}, 'Needs you: ', text(titleOf(waits))),
    ),
    own && !isToldAbove && shownDetails(own.evidence.shown),
    own && answers(own, false, keepFocus, 'sheet'),
  ];
}

/** The answers to a pending item cover most steps, but not a fix by hand.
 * @param {WholeTask} task */
function nextSteps(task) {
  if (!task.diagnosis) return null;
  if (!ownCase(task)) return stepList(task.diagnosis, { place: 'sheet', done: keepFocus });

  const { steps } = task.diagnosis;
  const offered = offeredCommands(task);
  return steps.filter(step => needsTerminal(step) && !offered.includes(step.argv?.[0] ?? '')).map(terminalStep);
}

/** The commands for which decisions() has a button.
 * @param {WholeTask} task */
function offeredCommands(task) {
  const choices = ownCase(task)?.answers ?? task.diagnosis?.steps.filter(step => !needsTerminal(step)) ?? [];
  return choices.flatMap(choice => choice.argv?.[0] ?? []);
}

/** @param {WholeTask} task */
const decisions = task => [waitsForYou(task), nextSteps(task), undoForm(task)];

/** @param {WholeTask} task @param {Attempt[] | undefined} attempts */
function story(task, attempts) {
  const id = String(task.seq);
  const inFull = state.inFull === id;
  return [
    taskOutcome(task, inFull, ownCase(task)),
    attemptList(task, attempts ?? [], inFull),
    decisions(task),
    facts(task, inFull),
    attempts?.length === 0 && terminal('', read('output', ['--', id]).data?.output),
    taskActions(task, offeredCommands(task)),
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
  if (!shown) return h('p.soft', {}, 'This replica has no transcript of this task.');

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
  const { data, error } = read('output --attempts', ['--', String(task.seq)]);
  if (part === 'diff') return [(data || error) && diffView(task, data?.attempts ?? []), decisions(task)];
  if (part !== 'transcript' && part !== 'check') return story(task, data?.attempts);
  return [failure(error), data && ofAttempt(data.attempts, part, number), decisions(task)];
}

/** @param {string} id @param {string} attempt @param {string} part See review.js. */
export function taskSheet(id, attempt, part) {
  const { data: task, error } = read('show', ['--', id]);
  if (!task) return sheet('Task', text(`#${id}`), reviewBar(id, part), failure(error));

  return sheet(
    [icon(task.state), h('span', {}, text(`#${task.seq} · ${task.state}`), task.holder && [' by ', who(task.holder)])],
    text(task.title),
    reviewBar(id, part),
    task.in_queue?.request?.address && h('p.soft', {}, text(task.in_queue.progress)),
    content(task, part, attempt),
    outcome('sheet'),
  );
}
