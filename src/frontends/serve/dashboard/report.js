// What `strata report` prints for a period, with a chart of the jobs over time.

import { h } from './dom.js';
import { bound, field, select } from './fields.js';
import { lanes } from './lanes.js';
import {
  capital,
  changeSize,
  clock,
  count,
  details,
  failure,
  group,
  href,
  more,
  sheet,
  span,
  taskLink,
  text,
} from './parts.js';
import { firstTask, partLinks, reviewInOrder } from './review.js';
import { read, update } from './store.js';
import { cases, limits } from './workspace.js';

const PERIODS = [
  ['', 'Last run'],
  ['1h', 'Last hour'],
  ['12h', 'Last 12 hours'],
  ['1d', 'Last day'],
  ['7d', 'Last week'],
  ['30d', 'Last 30 days'],
  ['other', 'Other period'],
];
// In the chart's own units, in which a step is 1 wide, and the most jobs are 100 high.
const BAND_HEIGHT = 8;

const choice = { period: '', since: '', until: '' };
const lengths = { list: 50 };

function periodWords() {
  if (choice.period !== 'other') return choice.period ? [`--since=${choice.period}`] : [];

  const ends = Object.entries({ since: choice.since, until: choice.until });
  return ends
    .filter(([, local]) => !Number.isNaN(Date.parse(local)))
    .map(([option, local]) => `--${option}=${new Date(local).toISOString()}`);
}

/** One bar for each step. @param {number[]} heights @param {number} base @param {string} name */
const bars = (heights, base, name) =>
  h('path', { class: name, d: heights.map((height, step) => `M${step} ${base}v${-height}h1v${height}z`).join('') });

/** @param {PeriodReport} report */
function chart(report) {
  const { since, until } = report;
  const { jobs, checks, pauses } = report.chart;
  const most = Math.max(1, Math.ceil(Math.max(...jobs) / 100));
  const bottom = 100 + 1.5 * BAND_HEIGHT;
  const paused = pauses.map(share => (share >= 50 ? 100 : 0));
  const working = jobs.map(hundredths => hundredths / most);
  const checking = checks.map(share => (share * BAND_HEIGHT) / 100);
  return h(
    'figure.chart',
    {},
    lanes(report),
    h('p.soft', {}, `Up to ${count(most, 'job')} at once`),
    h(
      'svg',
      {
        viewBox: `0 0 ${Math.max(1, jobs.length)} ${bottom}`,
        preserveAspectRatio: 'none',
        role: 'img',
        'aria-label': `Jobs over time, up to ${most} at once`,
      },
      bars(paused, 100, 'pauses'),
      bars(working, 100, 'jobs'),
      bars(checking, bottom, 'checks'),
    ),
    h(
      'figcaption.soft',
      {},
      h('span', {}, clock(since)),
      ['jobs', 'checks', 'pauses'].map(name => h('span.legend', { class: name }, name)),
      h('span', {}, clock(until)),
    ),
  );
}

/** @param {string} title @param {number} total @param {View[]} rows */
const list = (title, total, rows) =>
  total > 0 &&
  h(
    'div',
    {},
    group(title, total),
    h(
      'ul',
      {},
      rows.map(row => h('li.reported', {}, row)),
    ),
    total > rows.length && more(`${total - rows.length} more`, () => update(lengths, { list: lengths.list * 2 })),
  );

/** @param {ReportedTasks['tasks'][number]} task */
const taskRow = task => [
  taskLink(task),
  task.reason && h('p.soft', {}, text(task.reason)),
  task.last_words && h('p.soft', {}, 'Last words: ', text(task.last_words)),
  h('p.holds', {}, partLinks(String(task.seq)), task.change && h('span.soft', {}, changeSize(task.change))),
];

/** @param {{ seq: TaskId, text: string }} remark */
const remarkRow = remark => h('p', {}, taskLink({ seq: remark.seq }), ' ', text(remark.text));

/** The task that a case is about, if there is one.
 * @param {string} id */
const taskOfCase = id => cases().find(one => one.id === id && one.evidence.task)?.subject;

/** @param {PeriodReport['waiting']['cases'][number]} one */
function caseRow({ id, title }) {
  const task = taskOfCase(id);
  return [
    h('a.you', { href: href(task ? { task } : { case: id }) }, text(title)),
    task && h('p.holds', {}, partLinks(task)),
  ];
}

/** @param {PeriodReport} report */
function content(report) {
  const { time, done, failed, cancelled, waiting, remarks } = report;
  const ended = [...failed.tasks, ...cancelled.tasks, ...done.tasks].map(task => String(task.seq));
  reviewInOrder([...waiting.cases.flatMap(({ id }) => taskOfCase(id) ?? []), ...ended]);
  // Only the whole case names its task, and has its answers.
  limits.cases = Math.max(limits.cases, waiting.cases.length);

  return [
    h('p.holds', {}, h('b', {}, text(capital(report.summary))), firstTask()),
    chart(report),
    details([
      ['Work', span(time.work_ms)],
      ['Checks', span(time.check_ms)],
      ['Pauses', span(time.pause_ms)],
      ['Waiting', span(time.wait_ms)],
      ['Attempts', `${report.attempts}; all jobs together took ${span(time.job_ms)}`],
    ]),
    list('Waits for you', waiting.count, waiting.cases.map(caseRow)),
    remarks && list('Worth a look', remarks.count, remarks.tasks.map(remarkRow)),
    list('Failed', failed.count, failed.tasks.map(taskRow)),
    list('Cancelled', cancelled.count, cancelled.tasks.map(taskRow)),
    list('Done', done.count, done.tasks.map(taskRow)),
  ];
}

export function reportSheet() {
  const { data, error } = read('report', [...periodWords(), '--lanes', `--limit=${lengths.list}`], 'report');
  return sheet(
    'Report',
    'What was done',
    select('Period', { id: 'period', ...bound(choice, 'period') }, PERIODS),
    choice.period === 'other' && [
      field('From', h('input', { type: 'datetime-local', ...bound(choice, 'since') })),
      field('Until', h('input', { type: 'datetime-local', ...bound(choice, 'until') })),
    ],
    error ? failure(error) : data && content(data),
  );
}
