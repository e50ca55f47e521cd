// A file with several conflicts. It has one row, and its open conflict leads to the others and to answers for all.

import { button } from './actions.js';
import { h } from './dom.js';
import { evidence } from './evidence.js';
import { count, group, more, text } from './parts.js';

/** @param {Need | undefined} one @returns {one is Case} */
const hasSiblings = one => one !== undefined && 'whole_file' in one;

/** @param {Need} one @param {Need | undefined} other */
export const inSameFile = (one, other) => hasSiblings(one) && hasSiblings(other) && one.subject === other.subject;

/** Keeps only the first conflict of each file.
 * @param {Need[]} list */
export function oncePerFile(list) {
  const paths = new Set();
  return list.filter(one => {
    if (!hasSiblings(one)) return true;
    const isFirst = !paths.has(one.subject);
    paths.add(one.subject);
    return isFirst;
  });
}

/** @param {Case} one */
export const fileTitle = one => one.whole_file && `${one.subject} has ${count(one.whole_file.count, 'conflict')}`;

/**
 * @param {Case} one The open conflict. @param {Case[]} listed All listed items.
 * @param {{disabled: boolean, choose: (other: Case) => void, done: () => void}} options
 */
export function wholeFile(one, listed, { disabled, choose, done }) {
  const file = listed.find(other => other.id === one.id)?.whole_file;
  if (!file) return undefined;

  const others = listed.filter(other => other.id !== one.id && inSameFile(other, one));
  const unlisted = file.count - 1 - others.length;
  return [
    group('Also in this file', file.count - 1),
    others.map(other => [h('p', {}, text(other.title)), evidence(other), more('Answer this one', () => choose(other))]),
    unlisted > 0 && h('p.soft', {}, `The list does not show ${count(unlisted, 'more conflict')} yet.`),
    group('For the whole file'),
    h(
      'div.decide',
      {},
      file.answers.map(({ label, argv }) => button(text(label), { place: 'case', words: argv, done }, { disabled })),
    ),
  ];
}
