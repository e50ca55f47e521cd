// The tasks that wait to land, and the check that runs.

import { h } from './dom.js';
import { group, href, terminal, text } from './parts.js';
import { read } from './store.js';

/** A long queue is in the board too. */
const SHOWN = 8;

/** @param {Landing} entry */
function line({ id, title, progress, output }) {
  return h(
    'li',
    { key: id },
    h(
      'p',
      {},
      h('a.link', { href: href({ task: id }) }, text(`#${id} ${title}`)),
      ' ',
      h('span.soft', {}, text(progress)),
    ),
    output && terminal('', output),
  );
}

/** @param {Reads['board'] | undefined} columns */
export function landingQueue(columns) {
  // Most workspaces have no such rule, and are spared the read.
  if (!columns || columns.stopped.count === 0) return null;
  const queue = read('landing list').data?.queue ?? [];
  if (queue.length === 0) return null;
  return h('div', { id: 'landing' }, group('Merge queue', queue.length), h('ul', {}, queue.slice(0, SHOWN).map(line)));
}
