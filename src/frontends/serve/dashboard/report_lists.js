// The tasks of a report. Each is in one list: by how it has ended, or by why it is not done.

import { commandLine } from './actions.js';
import { presenceOf } from './agents.js';
import { h } from './dom.js';
import { markdown } from './markdown.js';
import {
  block,
  capital,
  changeSize,
  group,
  href,
  more,
  repositoryCommits,
  sentence,
  taskLink,
  text,
  withCode,
} from './parts.js';
import { partLinks, reviewInOrder } from './review.js';
import { readOnce, update } from './store.js';
import { agents, board } from './workspace.js';

/** A task in one of these states has an attempt to look at. */
const WORKED_ON = ['claimed', 'asking', 'review', 'landing', 'failed'];

/** How many tasks of each list the report has. */
export const lengths = { list: 50 };

/** @param {string} title @param {{count: number, rest?: string}} all @param {View[]} rows @param {View} [advice] */
function list(title, { count, rest }, rows, advice) {
  const hidden = count - rows.length;
  const extend = () => update(lengths, { list: lengths.list * 2 });
  return (
    count > 0 &&
    h(
      'div.report-list',
      {},
      group(title, count),
      h(
        'ul',
        {},
        rows.map(row => h('li.reported', {}, row)),
      ),
      hidden > 0 &&
        h(
          'p.holds',
          {},
          more(`${hidden.toLocaleString('en')} more`, extend),
          rest && h('span.soft', {}, `Tasks ${rest}`),
        ),
      advice,
    )
  );
}

/** @param {NextStep | undefined} step */
const advice = step => step && h('p.advice', {}, withCode(capital(step.label)), ': ', commandLine(step.command));

/** @param {ReportedTask} task */
function endedRow(task) {
  const landed = repositoryCommits(task.change) ?? task.landed;
  const notes = [landed, task.change && changeSize(task.change), task.after_run && 'after the run'];
  return [
    h('div.report-row', {}, taskLink(task), h('p.holds', {}, partLinks(String(task.seq)))),
    task.summary && markdown(task.summary),
    task.reason && block(task.reason),
    task.last_words && h('div.last-words', {}, h('span.soft', {}, 'Last words: '), markdown(task.last_words)),
    h('p.soft', {}, text(notes.filter(Boolean).join(' · '))),
    advice(task.steps?.[0]),
  ];
}

/** A report knows only the heartbeats on this machine. So the state of an agent comes from the list of agents.
 * @param {Diagnosis} task */
function whyOf({ seq, cause, why }) {
  const claim = cause === 'running' && board().data?.claimed.tasks.find(task => String(task.seq) === String(seq));
  const holder = claim && agents().find(one => one.agent === claim.holder);
  return holder ? `claimed by ${holder.agent}: ${presenceOf(holder)}` : why;
}

/** @param {Diagnosis} task @param {boolean} withStep */
const openRow = (task, withStep) => [
  h(
    'div.report-row',
    {},
    taskLink({ seq: task.seq, title: task.title }),
    WORKED_ON.includes(task.state) && h('p.holds', {}, partLinks(String(task.seq))),
  ),
  h('p.soft', {}, h('b', {}, text(task.state)), ' · ', sentence(whyOf(task))),
  withStep && advice(task.steps[0]),
];

/** A step that moves all tasks of the group is shown once. A blocker is in the report too, with its own step.
 * @param {CauseGroup} cause */
function causeList(cause) {
  const steps = cause.tasks.map(task => (task.blocker === undefined ? task.steps[0] : undefined));
  const isShared = steps.every(step => step?.command === steps[0]?.command);
  const rows = cause.tasks.map(task => openRow(task, !isShared && cause.needs_you));
  return list(cause.heading, cause, rows, isShared && advice(steps[0]));
}

/** @param {PeriodReport} report */
function worthALook({ unchecked, no_code, not_landed, remarks }) {
  /** @param {TaskNumbers | undefined} tasks @param {string} what */
  const landings = (tasks, what) =>
    tasks ? [h('p', {}, `${tasks.count === 1 ? 'Task' : 'Tasks'} `, text(tasks.numbers, 2000), ` ${what}`)] : [];

  const lines = [
    ...landings(unchecked, 'landed without a check'),
    ...landings(no_code, 'changed no code'),
    ...landings(not_landed, 'counted as done without landing'),
  ];
  const rows = (remarks?.tasks ?? []).map(({ seq, text: remark }) =>
    h('p', {}, h('a.link', { href: href({ task: String(seq) }) }, `Task ${seq}`), ' ', text(remark)),
  );
  return list('Worth a look', { count: lines.length + (remarks?.count ?? 0) }, [...lines, ...rows]);
}

/** @param {{id: string, title: string}} item */
const pendingRow = ({ id, title }) => h('a.you', { href: href({ case: id }) }, text(title));

/** The lists that a review walks through.
 * @param {PeriodReport} report */
function reviewedLists({ failed, causes = [], done, cancelled }) {
  return [failed, ...causes.filter(cause => cause.needs_you), done, cancelled];
}

/** @param {PeriodReport} report */
const reviewedTasks = report => reviewedLists(report).flatMap(({ tasks }) => tasks.map(task => String(task.seq)));

/** @param {string[]} period */
async function readAllTasks(period) {
  const { data } = await readOnce('report', [...period, '--limit=0']);
  return data ? reviewedTasks(data.previous ?? data) : [];
}

/** What needs an operator comes first.
 * @param {PeriodReport} report @param {string[]} period Its options. */
export function reportLists(report, period) {
  const { done, failed, cancelled, other_waiting, causes = [] } = report;
  const urgent = causes.filter(cause => cause.needs_you);
  const isCut = reviewedLists(report).some(({ count, tasks }) => count > tasks.length);
  reviewInOrder(reviewedTasks(report), isCut ? () => readAllTasks(period) : undefined);

  return [
    list('Failed', failed, failed.tasks.map(endedRow)),
    urgent.map(causeList),
    list('Other pending items', other_waiting, other_waiting.cases.map(pendingRow)),
    worthALook(report),
    list('Done', done, done.tasks.map(endedRow)),
    list('Cancelled', cancelled, cancelled.tasks.map(endedRow)),
    causes.filter(cause => !cause.needs_you).map(causeList),
  ];
}
