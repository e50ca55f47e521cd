// What `strata report` prints for a period, with a chart of the jobs over time.

import { h } from './dom.js';
import { bound, field, select } from './fields.js';
import { capital, clock, count, details, failure, group, href, sheet, taskLink, text } from './parts.js';
import { read } from './store.js';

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

function periodWords() {
  if (choice.period !== 'other') return choice.period ? [`--since=${choice.period}`] : [];

  const ends = Object.entries({ since: choice.since, until: choice.until });
  return ends
    .filter(([, local]) => !Number.isNaN(Date.parse(local)))
    .map(([option, local]) => `--${option}=${new Date(local).toISOString()}`);
}

/** @param {number} ms */
function span(ms) {
  const seconds = Math.round(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  if (seconds < 120) return `${seconds} s`;
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** One bar for each step. @param {number[]} heights @param {number} base @param {string} name */
const bars = (heights, base, name) =>
  h('path', { class: name, d: heights.map((height, step) => `M${step} ${base}v${-height}h1v${height}z`).join('') });

/** @param {PeriodReport} report */
function chart({ chart: { jobs, checks, pauses }, since, until }) {
  const most = Math.max(1, Math.ceil(Math.max(...jobs) / 100));
  const bottom = 100 + 1.5 * BAND_HEIGHT;
  const paused = pauses.map(share => (share >= 50 ? 100 : 0));
  const working = jobs.map(hundredths => hundredths / most);
  const checking = checks.map(share => (share * BAND_HEIGHT) / 100);
  return h(
    'figure.chart',
    {},
    h('p.soft', {}, count(most, 'job')),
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
      rows.map(row => h('li', {}, row)),
    ),
    total > rows.length && h('p.soft', {}, `and ${total - rows.length} more`),
  );

/** @param {ReportedTasks['tasks'][number]} task */
const withReason = task => [taskLink(task), h('p.soft', {}, text(task.reason))];

/** @param {PeriodReport} report */
function content(report) {
  const { time, done, failed, cancelled, waiting } = report;
  return [
    h('p', {}, h('b', {}, text(capital(report.summary)))),
    chart(report),
    details([
      ['Work', span(time.work_ms)],
      ['Checks', span(time.check_ms)],
      ['Pauses', span(time.pause_ms)],
      ['Waiting', span(time.wait_ms)],
      ['Attempts', `${report.attempts}; all jobs together took ${span(time.job_ms)}`],
    ]),
    list(
      'Waits for you',
      waiting.count,
      waiting.cases.map(({ id, title }) => h('a.you', { href: href({ case: id }) }, text(title))),
    ),
    list('Failed', failed.count, failed.tasks.map(withReason)),
    list('Cancelled', cancelled.count, cancelled.tasks.map(withReason)),
    list('Done', done.count, done.tasks.map(taskLink)),
  ];
}

export function reportSheet() {
  const { data, error } = read('report', periodWords(), 'report');
  return sheet(
    'Report',
    'What was done',
    select('Period', bound(choice, 'period'), PERIODS),
    choice.period === 'other' && [
      field('From', h('input', { type: 'datetime-local', ...bound(choice, 'since') })),
      field('Until', h('input', { type: 'datetime-local', ...bound(choice, 'until') })),
    ],
    error ? failure(error) : data && content(data),
  );
}
