// The active or last run: its progress, its cost, and why it ended. A workspace without a run has no such section.

import { h } from './dom.js';
import { capital, clock, count, failure, section, sentence, span, text } from './parts.js';
import { readSlowly } from './slow_reads.js';
import { read } from './store.js';
import { status } from './workspace.js';

/** The causes of tasks that are on their way. */
const MOVING = ['running', 'merging'];
/** In the order of the bar. */
const TONES = ['done', 'failed', 'needs-you', 'moving', 'to-do'];

/** What changes if a report may have changed. Only an active run adds costs. */
export function reportSigns() {
  const { run, tasks, needs_you, stalled, records } = status().data ?? {};
  return [run, tasks, needs_you, stalled?.count, run?.active && [records, read('budget').data]];
}

/** @param {Amount[] | undefined} totals */
export const amounts = (totals = []) => totals.map(({ amount, unit }) => `${amount} ${unit}`).join(' and ');

/** @param {Run} run */
function times({ began, ended }) {
  const took = span(Math.max(0, (ended ? Date.parse(ended) : Date.now()) - Date.parse(began)));
  return ended ? `ended ${clock(ended)}, after ${took}` : `since ${clock(began)}, for ${took}`;
}

/** @param {Run} run @param {string} lead */
function ending(run, lead) {
  const hint = run.hint && h('span.soft', {}, ' ', sentence(run.hint));
  return h('p.ending', {}, sentence(`${lead}: ${run.text}`), hint);
}

/** Why the run has ended. If it was idle, the report is about the previous one.
 * @param {Run} run @param {Run | undefined} previous */
export function endings(run, previous) {
  if (run.active) return null;
  if (!run.idle) return ending(run, 'the run ended');

  const idle = ending(run, `the last run, at ${clock(run.began)}, started no task`);
  return [idle, previous && ending(previous, 'the previous run ended')];
}

/** @param {CauseGroup} group */
function toneOf({ cause, needs_you }) {
  if (needs_you) return 'needs-you';
  return MOVING.includes(cause) ? 'moving' : 'to-do';
}

/** Each task of the report but the cancelled ones is in one part.
 * @param {PeriodReport} report */
function partsOf({ done, failed, causes = [] }) {
  const groups = causes.map(group => ({ label: group.heading, count: group.count, tone: toneOf(group) }));
  const ended = [
    { label: 'Done', count: done.count, tone: 'done' },
    { label: 'Failed', count: failed.count, tone: 'failed' },
  ];
  const parts = [...ended, ...groups].filter(part => part.count > 0);
  return parts.sort((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone));
}

/** @param {PeriodReport} report */
function progress(report) {
  const parts = partsOf(report);
  const total = parts.reduce((sum, part) => sum + part.count, 0);
  const cost = amounts(report.cost_totals);
  const remarks = [report.remarks, report.unchecked, report.no_code, report.not_landed].some(Boolean);

  const bar = parts.map(part => h('span', { 'data-tone': part.tone, style: { flexGrow: part.count } }));
  const legend = parts.map(part =>
    h('li', { 'data-tone': part.tone }, capital(part.label), ' ', h('b', {}, part.count.toLocaleString('en'))),
  );
  return [
    h(
      'p.totals',
      {},
      h('span', {}, h('b', {}, report.done.count.toLocaleString('en')), ` of ${count(total, 'task')} done`),
      cost && h('span', {}, h('b', {}, text(cost)), report.run?.active ? ' so far' : ' in total'),
      remarks && h('a.link', { href: '#report' }, 'Some work is worth a look'),
    ),
    total > 0 && [h('div.progress', { 'aria-hidden': true }, bar), h('ul.progress-legend', {}, legend)],
  ];
}

/** Names what the figures cover.
 * @param {Run} run @param {PeriodReport | undefined} previous */
function headOf(run, previous) {
  if (previous?.run) return { title: 'Previous run', note: times(previous.run) };
  if (previous) return { title: 'Last 24 hours' };
  return { title: run.active ? 'Active run' : 'Last run', note: times(run) };
}

export function runSection() {
  const run = status().data?.run;
  if (!run) return null;

  // Its slot changes when a run begins or ends, so that such news does not wait for a rest.
  const { data, error } = readSlowly('report', ['--limit=1'], `run ${run.began} ${run.active}`, reportSigns());
  const report = data?.previous ?? data;
  const tools = h('a.button', { href: '#report' }, 'Open the report');
  return section(
    { id: 'run', ...headOf(run, data?.previous), tools },
    failure(error),
    report && progress(report),
    endings(run, data?.previous?.run),
  );
}
