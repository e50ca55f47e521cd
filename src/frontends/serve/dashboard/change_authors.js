// Who has changed how much since a time. Each author's link filters the page of changes.

import { h } from './dom.js';
import { changeSize, count, failure, href, text } from './parts.js';
import { readSlowly } from './slow_reads.js';
import { status } from './workspace.js';

/** @param {string} period @param {string} since @param {string | undefined} chosen */
export function authorSummary(period, since, chosen) {
  /** @param {AuthorSummary} one */
  function row(one) {
    const name = [text(one.author), ' on ', text(one.replica)];
    const link = h('a.link', { href: href({ changes: period, by: one.by }) }, name);
    const others = Object.entries({ task: one.tasks, 'queue line': one.queue_lines, fact: one.facts });
    const sizes = [changeSize(one), ...others.map(([noun, number]) => number > 0 && count(number, noun))];
    return h('li', {}, one.by === chosen ? h('b', {}, name) : link, `: ${sizes.filter(Boolean).join(', ')}`);
  }

  const { data, error } = readSlowly('diff --since', [since, '--stat'], `authors ${since}`, status().data?.records);
  const everyone = chosen && h('li', {}, h('a.link', { href: href({ changes: period }) }, 'Show all authors'));
  return failure(error) ?? h('ul.authors', { 'aria-label': 'Authors' }, data?.authors?.map(row), everyone);
}
