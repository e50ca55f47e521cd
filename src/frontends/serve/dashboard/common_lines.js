// The versions of a conflict in a script are whole files. Only the lines in which they differ help to choose.

/** Takes off the lines with which all texts begin, and those with which all end.
 * @param {string[]} texts */
export function splitCommon(texts) {
  const all = texts.map(one => one.split('\n'));
  const [first = []] = all;
  const shortest = all.length > 1 ? Math.min(...all.map(lines => lines.length)) : 0;
  /** @param {number} index */
  const isCommon = index => all.every(lines => lines.at(index) === first.at(index));

  let start = 0;
  while (start < shortest && isCommon(start)) start++;
  let end = 0;
  while (start + end < shortest && isCommon(-1 - end)) end++;

  return {
    before: first.slice(0, start),
    middles: all.map(lines => lines.slice(start, lines.length - end)),
    after: first.slice(first.length - end),
  };
}
