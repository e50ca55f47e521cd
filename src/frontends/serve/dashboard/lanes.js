// The lanes of the report's chart: when each job held which task.

import { h } from './dom.js';
import { clock, href, span, text } from './parts.js';

/** @param {PeriodReport} report */
export function lanes({ chart, since, until, failed }) {
  const start = Date.parse(since);
  const length = Math.max(1, Date.parse(until) - start);
  const failedTasks = new Set(failed.tasks.map(task => String(task.seq)));

  /** The lists below the chart lead to the same tasks, so the Tab key skips these links.
   * @param {Turn} turn */
  function bar({ task, review, began, ended }) {
    const took = Date.parse(ended) - Date.parse(began);
    const props = {
      href: href({ task }),
      tabindex: -1,
      title: `${review ? 'Review of task' : 'Task'} ${task}: ${span(took)} from ${clock(began)}`,
      'data-kind': review ? 'review' : failedTasks.has(task) && 'failed',
      style: { left: `${(100 * (Date.parse(began) - start)) / length}%`, width: `${(100 * took) / length}%` },
    };
    return h('a', props, h('span', {}, `#${task}`));
  }

  const sorted = [...chart.lanes].sort((a, b) => a.job.localeCompare(b.job, 'en', { numeric: true }));
  return [
    sorted.map(({ job, turns }) =>
      h('div.lane', { key: job }, h('p.soft.cut', {}, text(job)), h('div', {}, turns.map(bar))),
    ),
    chart.lanes_cut && h('p.soft', {}, 'The lanes end early. A shorter period has them in full.'),
  ];
}
