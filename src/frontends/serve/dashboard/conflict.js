// The view of a conflict in a file, for "Files" and "Needs you". Each version has the button that takes it.

import { button } from './actions.js';
import { ownerOf, wordsOf } from './answers.js';
import { canCompare, formatOf, sideTexts } from './conflict_sides.js';
import { find, h } from './dom.js';
import { origin } from './evidence.js';
import { bound, discard, draft } from './fields.js';
import { icon } from './icons.js';
import { mergeLines, oneAfterTheOther } from './merge_lines.js';
import { href, text } from './parts.js';
import { seenCase } from './seen.js';
import { status } from './workspace.js';

/**
 * @typedef {object} ConflictOptions
 * @property {'case' | 'file'} place
 * @property {boolean} disabled
 * @property {(isForFile: boolean) => void} done Called after an answer, which may be for all conflicts of the file.
 * @property {number} index Among the conflicts of its file.
 * @property {() => void} next Shows the next of those.
 * @property {View} [ending] If the conflict is gone, this replaces the answers.
 */

/** Such a version is the merge's own text, which no author has saved.
 * @param {Item} item */
const isMerged = item => item.agent === 'strata-merge';

/** Of a very long version, a conflict has only the start. See st_item_add_candidate().
 * @param {Item} item */
const isCut = item => /\.\.\. \(\d+ bytes, checksum [\da-f]{16}\)$/.test(item.value ?? '');

/** The numbers of the versions differ between conflicts. So this replica comes first, and the others by name.
 * @param {Item[]} items */
function inOrder(items) {
  const here = status().data?.name;
  return items.toSorted(
    (a, b) =>
      Number(isMerged(a)) - Number(isMerged(b)) ||
      Number(a.replica !== here) - Number(b.replica !== here) ||
      a.replica.localeCompare(b.replica),
  );
}

/** @param {Item} item @param {Item[]} items */
function takeLabel(item, items) {
  if (isMerged(item)) return 'Keep the merged version';
  const owner = ownerOf(
    item,
    items.filter(other => !isMerged(other)),
  );
  return owner ? ['Take ', text(owner), '’s version'] : ['Take this version from ', text(item.replica)];
}

/** @param {number} position @param {View} label */
const numbered = (position, label) => [h('kbd', { 'aria-hidden': true }, position + 1), h('span', {}, label)];

/** @param {Case} one @param {Word[]} words @param {ConflictOptions} options */
const action = (one, words, { place, done }, isForFile = false) => ({
  place,
  words,
  seen: seenCase(one, isForFile),
  done() {
    discard(one.id);
    done(isForFile);
  },
});

/** @param {Case} one @param {Item[]} items @param {ConflictOptions} options */
function sides(one, items, options) {
  const texts = sideTexts(one);
  const original = texts[items.length];

  /** @param {Item} item @param {number} position */
  function side(item, position) {
    const index = items.indexOf(item);
    const take = action(one, one.answers[index].argv, options);
    return h(
      'div',
      {},
      h(
        'p',
        {},
        isMerged(item) ? h('b', {}, 'As merged') : origin(item),
        item.shown && h('span.soft', {}, ' · in\u00a0the\u00a0file'),
      ),
      h('div', {}, texts[index]),
      !options.ending && button(numbered(position, takeLabel(item, items)), take, { disabled: options.disabled }),
    );
  }

  return h(
    'div.versions.sides',
    {},
    original && h('div.original', {}, h('p', {}, h('b', {}, 'Original')), h('div', {}, original)),
    inOrder(items).map(side),
  );
}

/** The editor begins with the changes of all versions.
 * @param {Case} one @param {Item[]} items */
function firstText(one, items) {
  const { original } = one.evidence;
  const values = inOrder(items).flatMap(item => (isMerged(item) ? [] : (item.value ?? [])));

  // A key has one value, so all versions together would be no valid text.
  if (/\.(json|ya?ml)$/i.test(one.subject)) return items.find(item => item.shown)?.value ?? values[0] ?? '';
  if (original && canCompare([original, ...values])) return mergeLines(original, values).join('\n');

  // Without the original, a line that one version lacks may be new or replaced. So it stays.
  if (formatOf(one) === 'script' && values.length === 2 && canCompare(values)) {
    const parts = Diff.diffArrays(values[0].split('\n'), values[1].split('\n'));
    return parts.flatMap(part => part.value).join('\n');
  }
  return oneAfterTheOther(values).join('\n');
}

/** @param {Case} one @param {Item[]} items @param {ConflictOptions} options */
function editor(one, items, options) {
  const answer = one.answers.find(other => other.input);
  if (!answer) return null;
  if (items.some(isCut))
    return h('p.notice.warn', {}, 'Only the start of a long version is shown. A button takes all of it.');

  const form = draft(one.id);
  const typed = form.text ?? firstText(one, items);
  const allowed = () => /** @type {HTMLTextAreaElement} */ (find('.own-text textarea')).reportValidity();
  const save = action(one, wordsOf(answer, typed), options);
  return h(
    'div.own-text',
    {},
    h('textarea', { ...bound(form, 'text', typed), 'aria-label': 'Your own text', required: true }),
    button(numbered(items.length, 'Save this text'), save, { disabled: options.disabled, allowed }),
  );
}

/** @param {Case} one @param {ConflictOptions} options */
const wholeFile = (one, options) =>
  one.whole_file &&
  h(
    'div.holds',
    {},
    h('span.soft', {}, `For all ${one.whole_file.count}:`),
    one.whole_file.answers.map(({ label, argv }) =>
      button(text(label), action(one, argv, options, true), { disabled: options.disabled }),
    ),
  );

/** @param {Case} one @param {ConflictOptions} options */
function heading({ subject, whole_file, evidence: { context, attribute = '' } }, { index, next, ending }) {
  const pointer = attribute.match(/^json:(.+)/s)?.[1];
  const above = (pointer ?? context)?.split('\n') ?? [];
  const hasOthers = whole_file && !ending;
  return h(
    'p.name',
    {},
    icon('conflict'),
    h('b', {}, hasOthers ? `Conflict ${index + 1} of ${whole_file.count}` : 'Conflict'),
    h(
      'span.soft.place',
      {},
      'in ',
      h('a.link', { href: href({ file: subject }) }, text(subject)),
      above.map(head => [' › ', text(head, 80)]),
    ),
    hasOthers && h('button.link.end', { onclick: next }, 'Next'),
  );
}

/** @param {Case} one @param {ConflictOptions} options */
export function conflictView(one, options) {
  const { items = [] } = one.evidence;
  return h(
    'article.attention.conflict',
    { key: one.id, 'aria-label': 'Conflict', class: formatOf(one) !== 'notes' && 'fixed-width' },
    heading(one, options),
    sides(one, items, options),
    options.ending || [editor(one, items, options), wholeFile(one, options)],
  );
}
