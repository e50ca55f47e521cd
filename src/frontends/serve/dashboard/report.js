// What `strata report` prints for a period, with a chart of the jobs over time.

import { h } from './dom.js';
import { bound, field, select } from './fields.js';
import { remembered } from './filters.js';
import { lanes } from './lanes.js';
import { capital, clock, count, details, failure, sheet, span, text } from './parts.js';
import { lengths, reportLists } from './report_lists.js';
import { firstTask } from './review.js';
import { amounts, endings, reportSigns } from './run.js';
import { readSlowly } from './slow_reads.js';
import { limits, status } from './workspace.js';

const PERIODS = [
  ['1h', 'Last hour'],
  ['12h', 'Last 12 hours'],
  ['1d', 'Last day'],
  ['7d', 'Last week'],
  ['30d', 'Last 30 days'],
  ['other', 'Other period'],
];
// In the chart's own units, in which a step is 1 wide, and the most jobs are 100 high.
const BAND_HEIGHT = 8;

const choice = remembered('report', { period: '', since: '', until: '' });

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
    h('p.soft', {}, `Up to ${count(most, 'job')} in parallel`),
    h(
      'svg',
      {
        viewBox: `0 0 ${Math.max(1, jobs.length)} ${bottom}`,
        preserveAspectRatio: 'none',
        role: 'img',
        'aria-label': `Jobs over time, up to ${most} in parallel`,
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

/** The sum, and its parts if it has several.
 * @param {PeriodReport} report */
function cost({ costs, cost_totals }) {
  const parts = costs.map(one => `${amounts([one])} ${one.budget ? `from ${one.budget}` : 'without a budget'}`);
  return cost_totals && text(amounts(cost_totals) + (parts.length > 1 ? ` (${parts.join(', ')})` : ''));
}

/** @param {PeriodReport} report */
function figures(report) {
  const { time } = report;
  const rows = details([
    ['Cost', cost(report)],
    ['Still set aside', report.set_aside && text(amounts(report.set_aside))],
    ['Work', span(time.work_ms)],
    ['Checks', span(time.check_ms)],
    ['Pauses', span(time.pause_ms)],
    ['Waiting', span(time.wait_ms)],
    ['Attempts', `${report.attempts}, taking ${span(time.job_ms)}`],
  ]);
  return h('div.figures', {}, rows);
}

/** @param {PeriodReport} last If its run was idle, it has the report of the previous one. */
function content(last) {
  const report = last.previous ?? last;
  const lists = reportLists(report, periodWords());
  // A task's sheet finds the answers to its pending item only among those that were read.
  limits.cases = Math.max(limits.cases, report.waiting.cases.length);

  return [
    last.run?.active && h('p', {}, `The run is active, since ${clock(last.run.began)}.`),
    last.run && endings(last.run, last.previous?.run),
    last.previous && !report.run && h('p', {}, 'This report covers the last 24 hours.'),
    h('p.holds', {}, h('b', {}, text(capital(report.summary))), firstTask()),
    report.time.job_ms > 0 && chart(report),
    figures(report),
    lists,
  ];
}

export function reportSheet() {
  const words = [...periodWords(), '--lanes', `--limit=${lengths.list}`];
  const minute = Math.floor(Date.now() / 60000);
  const { data, error } = readSlowly('report', words, 'report', [reportSigns(), status().data?.records, minute]);
  const periods = [['', status().data?.run ? 'Last run' : 'Last 24 hours'], ...PERIODS];
  return sheet(
    'Report',
    'What was done, and what is left',
    select('Period', { id: 'period', ...bound(choice, 'period') }, periods),
    choice.period === 'other' && [
      field('From', h('input', { type: 'datetime-local', ...bound(choice, 'since') })),
      field('Until', h('input', { type: 'datetime-local', ...bound(choice, 'until') })),
    ],
    error ? failure(error) : data && content(data),
  );
}
