// What a person needs to see to answer a case.

import { splitCommon } from './common_lines.js';
import { server } from './connection.js';
import { h } from './dom.js';
import {
  authorName,
  block,
  capital,
  details,
  failure,
  group,
  href,
  phone,
  prose,
  sheet,
  terminal,
  text,
  time,
} from './parts.js';
import { hasLibrary, read } from './store.js';
import { historyOf } from './timeline.js';

/** The time of a comparison grows with the square of the size. Characters of both texts. */
const COMPARED_MAX = 3000;
/** A value up to this length is shown large. */
const SHORT_MAX = 24;
/** A conflict shows this many lines before and after it, if it is among the first LINES_SEARCHED. */
const linesAround = () => (phone.matches ? 1 : 3);
const LINES_SEARCHED = 5000;

/** The evidence that agents write in Markdown. The `data` of a task to approve is shown exactly as it is. */
const PROSE = ['question', 'result', 'checkpoint'];

/** Marks the words that the other version lacks.
 * @param {string} version @param {string} other @returns {View} */
function marked(version, other) {
  if (version.length <= SHORT_MAX || version.length + other.length > COMPARED_MAX) return version;
  if (!hasLibrary('diff.js')) return version;
  const parts = Diff.diffWordsWithSpace(other, version).filter(part => !part.removed);
  return parts.map(({ added, value }, index) => {
    const joins = value === ' ' && parts[index - 1]?.added && parts[index + 1]?.added;
    return added || joins ? h('mark', {}, value) : value;
  });
}

/** Such a version of a file is the merge's own text, which no author has saved.
 * @param {Case} one @param {Item} item */
export const isMerged = (one, item) => one.kind === 'overlap' && item.agent === 'strata-merge';

/** @param {Case} one @param {Item} item @param {number} index */
function origin(one, item, index) {
  if (isMerged(one, item)) return h('p', {}, h('b', {}, `${index + 1}. As merged`));
  return h(
    'p',
    {},
    h('b', {}, `${index + 1}. `, text(authorName(item))),
    ' on ',
    text(item.replica),
    h('span.soft', {}, ' · ', time(item.time), one.kind === 'overlap' && item.shown && ' · in the file'),
  );
}

/** Where these lines are. Undefined unless that is exactly one place.
 * @param {string[]} lines @param {string[]} wanted */
function placeOf(lines, wanted) {
  const starts = [...lines.keys()].filter(start => wanted.every((line, index) => lines[start + index] === line));
  return starts.length === 1 ? { start: starts[0], end: starts[0] + wanted.length } : undefined;
}

/** The lines around the versions that are in the file. None if their place is not certain.
 * @param {Case} one @param {Item[]} items */
function surroundings(one, items) {
  const { data } = read('blame', [`--limit=${LINES_SEARCHED}`, '--', one.subject]);
  const lines = data?.lines.map(line => line.text) ?? [];
  const inFile = items.flatMap(item => (item.shown && item.value ? [item.value.split('\n')] : []));
  const place = placeOf(lines, inFile.flat()) ?? placeOf(lines, inFile.toReversed().flat());
  if (!place || inFile.length === 0) return { before: [], after: [] };
  return { before: lines.slice(0, place.start), after: lines.slice(place.end) };
}

/** The original and each side of a conflict in a file, between the lines around it.
 * @param {Case} one @param {Item[]} items */
function sides(one, items) {
  const { context, original } = one.evidence;
  const around = surroundings(one, items);
  const common = splitCommon([...items.map(item => item.value ?? ''), ...(original ? [original] : [])]);
  const before = [...around.before, ...common.before].slice(-linesAround()).join('\n').replace(/^\n+/, '');
  const after = [...common.after, ...around.after].slice(0, linesAround()).join('\n').trimEnd();
  const texts = common.middles.map(lines => lines.join('\n'));

  /** @param {string} lines */
  const unchanged = lines => lines && h('div.around', { dir: 'auto' }, text(`${lines}\n`, 600));
  /** @param {View} title @param {View} content */
  const side = (title, content) =>
    h('div', {}, title, h('div', {}, unchanged(before), h('div.disputed', {}, content), unchanged(after)));
  /** @param {number} index */
  function disputed(index) {
    if (items[index]?.value === null) return h('p.soft', {}, 'Removed it');
    if (common.middles[index].length === 0) return h('p.soft', {}, 'No line here');
    return block(marked(texts[index], texts[items.length] ?? texts[index === 0 ? 1 : 0] ?? ''));
  }

  return [
    context && h('p.soft', {}, 'Under ', text(context.split('\n').join(' › '))),
    h(
      'div.versions.sides',
      {},
      original && side(h('p', {}, h('b', {}, 'Original')), disputed(items.length)),
      items.map((item, index) => side(origin(one, item, index), disputed(index))),
    ),
  ];
}

/** @param {Case} one @param {Item[]} items */
function versions(one, items) {
  const short = items.every(item => (item.value ?? '').length <= SHORT_MAX);
  return h(
    'div.versions',
    { class: short && 'short' },
    items.map((item, index) =>
      h(
        'div',
        {},
        origin(one, item, index),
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
      ['Process', one.alive && h('b', {}, 'One of its processes still runs.')],
      ['Asked', [one.asked_by && [text(one.asked_by), ', '], time(one.proposed_at)]],
      ['Started', one.started_at && [one.holder && [text(one.holder), ', '], time(one.started_at)]],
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

/** @param {Case} one */
export function evidence(one) {
  const { items, output, shown } = one.evidence;
  if (items && one.kind === 'overlap') return sides(one, items);
  if (items && one.kind !== 'removal') return versions(one, items);
  if (one.evidence.operation) return operation(one.evidence.operation, output);
  return [
    terminal('', output),
    shownDetails(shown.filter(row => row.text !== output)),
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
