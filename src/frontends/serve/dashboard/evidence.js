// What a person needs to see to answer a case. For a conflict in a file, see conflict.js.

import { server } from './connection.js';
import { h } from './dom.js';
import { changeCard } from './file_changes.js';
import {
  author,
  block,
  capital,
  details,
  failure,
  group,
  href,
  prose,
  sheet,
  terminal,
  text,
  time,
  who,
} from './parts.js';
import { hasLibrary, read } from './store.js';
import { historyOf } from './timeline.js';

/** The time of a comparison grows with the square of the size. Characters of both texts. */
const COMPARED_MAX = 3000;
/** A value up to this length is shown large. */
const SHORT_MAX = 24;

/** The evidence that agents write in Markdown. The `data` of a task to approve is shown exactly as it is. */
const PROSE = ['question', 'result', 'checkpoint', 'last words'];

/** Marks the words that the other version lacks.
 * @param {string} version @param {string} other @returns {View} */
export function marked(version, other) {
  if (version.length <= SHORT_MAX || version.length + other.length > COMPARED_MAX) return version;
  if (!hasLibrary('diff.js')) return version;
  const parts = Diff.diffWordsWithSpace(other, version).filter(part => !part.removed);
  return parts.map(({ added, value }, index) => {
    const joins = value === ' ' && parts[index - 1]?.added && parts[index + 1]?.added;
    return added || joins ? h('mark', {}, value) : value;
  });
}

/** @param {Item} item */
export const origin = item => [h('b', {}, author(item)), h('span.soft', {}, ' · ', time(item.time))];

/** @param {Item[]} items */
function versions(items) {
  const short = items.every(item => (item.value ?? '').length <= SHORT_MAX);
  return h(
    'div.versions',
    { class: short && 'short' },
    items.map((item, index) =>
      h(
        'div',
        {},
        h('p', {}, `${index + 1}. `, origin(item)),
        item.value === null
          ? h('p.soft', {}, 'Removed it')
          : block(marked(item.value, items[index === 0 ? 1 : 0]?.value ?? '')),
      ),
    ),
  );
}

/** @param {Operation} one @param {string | undefined} output */
function operation(one, output) {
  return [
    terminal(one.command, output),
    details([
      ['Command', !one.command && 'It was not recorded.'],
      ['Process', one.alive && h('b', {}, one.job ? 'It may still run.' : 'One of its processes still runs.')],
      ['CI job', one.job && [text(one.job), '. Its log has the output.']],
      ['Last push', one.job_pushed_at && time(one.job_pushed_at)],
      ['Asked', [one.asked_by && [who(one.asked_by), ', '], time(one.proposed_at)]],
      ['Started', one.started_at && [one.holder && [who(one.holder), ', '], time(one.started_at)]],
      [
        'Directory',
        one.directory && (one.directory === server.tree ? 'the top of this worktree' : text(one.directory)),
      ],
      ['Task', one.task && h('a.link', { href: href({ task: String(one.task) }) }, `#${one.task}`)],
      ['Evidence', one.evidence && block(one.evidence)],
    ]),
  ];
}

/** @param {Case['evidence']['shown']} rows */
export const shownDetails = rows =>
  details(rows.map(row => [capital(row.label), PROSE.includes(row.label) ? prose(row.text) : block(row.text)]));

/** One of the answers deletes the file, so the operator has to see its last edit.
 * @param {string} file */
function lastEdit(file) {
  const [change] = read('log --patch', ['--limit=1', '--', file]).data?.changes ?? [];
  const link = h('a.link.file-name', { href: href({ file }) }, text(file));
  return change && h('ol.changes', {}, changeCard(change, link));
}

/** @param {Case} one */
export function evidence(one) {
  const { items, output, shown } = one.evidence;
  if (items && one.kind !== 'removal') return versions(items);
  if (one.evidence.operation) return operation(one.evidence.operation, output);

  // The output of a client is its events in JSON. The transcript has them in words.
  const hasTranscript = shown.some(row => row.label === 'transcript');
  return [
    shownDetails(shown.filter(row => row.text !== output && row.label !== 'transcript')),
    hasTranscript
      ? h('a.link', { href: href({ task: one.subject, transcript: '' }) }, 'The transcript')
      : terminal('', output),
    one.evidence.problem === 'returned' && lastEdit(one.subject),
    one.evidence.task && h('a.link', { href: href({ task: one.subject }) }, 'The task and its history'),
  ];
}

/** @param {string} key */
export function operationSheet(key) {
  const { data, error } = read('op show', ['--', key]);
  return sheet(
    ['Operation', data && ` · ${data.state.replace('_', ' ')}`],
    text(key),
    failure(error),
    data && operation(data, data.output),
    group('History'),
    historyOf(`--key=${key}`),
  );
}
