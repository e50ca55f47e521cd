// The active or last run: its progress, its cost, and why it ended. A workspace without a run has no such section.

import { h } from './dom.js';
import { capital, clock, count, failure, section, sentence, span, text } from './parts.js';
import { readSlowly } from './slow_reads.js';
import { read } from './store.js';
import { status } from './workspace.js';

/** The causes of tasks that are on their way. */
const MOVING = ['running', 'merging'];
/** In the order of the bar. */
const TONES = ['done', 'failed', 'cancelled', 'needs-you', 'moving', 'to-do'];
/** Neighbours of one tone take turns with this many shades. */
const SHADES = 3;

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

/** Each task of the report is in one part.
 * @param {PeriodReport} report */
function partsOf({ done, failed, cancelled, causes = [] }) {
  const groups = causes.map(group => ({ label: group.heading, count: group.count, tone: toneOf(group) }));
  const ended = [
    { label: 'Done', count: done.count, tone: 'done' },
    { label: 'Failed', count: failed.count, tone: 'failed' },
    { label: 'Cancelled', count: cancelled.count, tone: 'cancelled' },
  ];
  const parts = [...ended, ...groups].filter(part => part.count > 0);
  return parts.sort((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone));
}

/** The ended tasks are those of the run, but the unfinished ones are all that the workspace has.
 * @param {PeriodReport} report */
function counts({ done, failed, cancelled, causes = [] }) {
  const unfinished = causes.reduce((sum, group) => sum + group.count, 0);
  return [
    h(
      'span',
      {},
      h('b', {}, count(done.count, 'task')),
      ' done',
      failed.count > 0 && `, ${failed.count.toLocaleString('en')} failed`,
      cancelled.count > 0 && `, ${cancelled.count.toLocaleString('en')} cancelled`,
    ),
    unfinished > 0 && h('span', {}, h('b', {}, unfinished.toLocaleString('en')), ' unfinished in the workspace'),
  ];
}

/** What is set aside may yet be spent, so with it the cost is not final.
 * @param {PeriodReport} report */
function costs({ cost_totals, set_aside, run }) {
  const isFinal = !run?.active && !set_aside;
  return [
    cost_totals?.length
      ? h('span', {}, h('b', {}, text(amounts(cost_totals))), isFinal ? ' in total' : ' so far')
      : null,
    set_aside && h('span', {}, h('b', {}, text(amounts(set_aside))), ' still set aside'),
  ];
}

/** @param {PeriodReport} report */
function progress(report) {
  const parts = partsOf(report);
  const remarks = [report.remarks, report.unchecked, report.no_code, report.not_landed].some(Boolean);

  const colours = parts.map(({ tone }, index) => ({
    'data-tone': tone,
    'data-shade': (index - parts.findIndex(part => part.tone === tone)) % SHADES,
  }));
  const bar = parts.map((part, index) => h('span', { ...colours[index], style: { flexGrow: part.count } }));
  const legend = parts.map((part, index) =>
    h('li', colours[index], capital(part.label), ' ', h('b', {}, part.count.toLocaleString('en'))),
  );
  return [
    h(
      'p.totals',
      {},
      counts(report),
      costs(report),
      remarks && h('a.link', { href: '#report' }, 'Some work is worth a look'),
    ),
    parts.length > 0 && [h('div.progress', { 'aria-hidden': true }, bar), h('ul.progress-legend', {}, legend)],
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
