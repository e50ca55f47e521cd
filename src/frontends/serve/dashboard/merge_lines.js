// The text with which the editor of a conflict begins. It has the changes of all versions, and no line twice.

import { splitCommon } from './common_lines.js';

/** Replaces the lines of the original from `start` up to `end`.
 * @typedef {{start: number, end: number, added: string[]}} Hunk */

/** @param {string[]} original @param {string} version */
function hunksOf(original, version) {
  /** @type {Hunk[]} */
  const hunks = [];
  let line = 0;
  for (const { value, added, removed } of Diff.diffArrays(original, version.split('\n'))) {
    const isChange = added || removed;
    if (isChange && hunks.at(-1)?.end !== line) hunks.push({ start: line, end: line, added: [] });
    if (!added) line += value.length;

    const hunk = hunks[hunks.length - 1];
    if (isChange) hunk.end = line;
    if (added) hunk.added.push(...value);
  }
  return hunks;
}

/** If a hunk replaces line for line, it is cut where another one begins or ends. So rivals stand side by side.
 * @param {Hunk} hunk @param {number[]} borders In order. @returns {Hunk[]} */
function cutAt({ start, end, added }, borders) {
  if (added.length !== end - start) return [{ start, end, added }];

  const cuts = [start, ...borders.filter(line => line > start && line < end), end];
  return cuts
    .slice(1)
    .map((to, index) => ({ start: cuts[index], end: to, added: added.slice(cuts[index] - start, to - start) }));
}

/** One text after the other, with the lines once that all begin or end with.
 * @param {string[]} texts */
export function oneAfterTheOther(texts) {
  const { before, middles, after } = splitCommon([...new Set(texts)]);
  return [...before, ...middles.flat(), ...after];
}

/** A line of the original stays only if all versions have kept it.
 * @param {string} original @param {string[]} versions */
export function mergeLines(original, versions) {
  const lines = original.split('\n');
  const whole = versions.flatMap(version => hunksOf(lines, version));
  const borders = [...new Set(whole.flatMap(hunk => [hunk.start, hunk.end]))].sort((a, b) => a - b);
  const hunks = whole.flatMap(hunk => cutAt(hunk, borders));
  const byStart = Map.groupBy(hunks, hunk => hunk.start);

  /** @type {string[]} */
  const merged = [];
  let replacedUntil = 0;
  for (let line = 0; line <= lines.length; line++) {
    const here = byStart.get(line) ?? [];
    const additions = here.filter(hunk => hunk.added.length > 0).map(hunk => hunk.added.join('\n'));
    merged.push(...oneAfterTheOther(additions));
    replacedUntil = Math.max(replacedUntil, ...here.map(hunk => hunk.end));
    if (line >= replacedUntil && line < lines.length) merged.push(lines[line]);
  }
  return merged;
}
