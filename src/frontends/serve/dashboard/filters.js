// Filters: they outlast a reload of their tab, and ignore capitals and accents.

/** @type {Map<string, object>} */
const filters = new Map();

/** The state of a filter, as it was before a reload.
 * @template {object} State @param {string} name @param {State} initial @returns {State} */
export function remembered(name, initial) {
  const state = { ...initial, ...JSON.parse(sessionStorage.getItem(`filter ${name}`) ?? '{}') };
  filters.set(name, state);
  return state;
}

addEventListener('pagehide', () => {
  for (const [name, state] of filters) sessionStorage.setItem(`filter ${name}`, JSON.stringify(state));
});

/** A Mac stores "é" as two characters, and a keyboard types one. Both become "e".
 * @param {string} words */
const plain = words => words.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();

/** Whether a name has all the words that were typed.
 * @param {string} typed @returns {(name: string) => boolean} */
export function matcher(typed) {
  const words = plain(typed).split(/\s+/);
  return name => {
    const searched = plain(name);
    return words.every(word => searched.includes(word));
  };
}
