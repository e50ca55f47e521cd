// "Facts": the list, and its search. fact_sheet.js shows one of them.

import { h } from './dom.js';
import { bound, search } from './fields.js';
import { matcher, remembered } from './filters.js';
import { failure, group, href, more, section, text, time, who } from './parts.js';
import { read, update } from './store.js';

const filter = remembered('facts', { words: '' });
const shows = remembered('own facts', { internal: false });
const lengths = { facts: 30 };

/** Tasks, messages and files are facts too, and a search finds them.
 * @param {Fact} fact @returns {Record<string, string>} */
function subjectOf({ entity, attribute }) {
  if (entity.startsWith('file:')) return { file: entity.slice('file:'.length) };
  return /^#\d/.test(entity) && attribute !== 'message' ? { task: entity.slice(1) } : { fact: entity, attribute };
}

/** @param {Fact} fact */
function row(fact) {
  const shown = fact.items.find(item => item.shown) ?? fact.items[0];
  const values = fact.items.map(item => item.value ?? 'no value').join(fact.pending ? ' or ' : ', ');
  return h(
    'li',
    { key: `${fact.entity}\n${fact.attribute}` },
    h(
      'a.fact',
      { href: href(subjectOf(fact)) },
      h('span.clamp', {}, h('b', {}, text(fact.entity)), ' ', text(fact.attribute)),
      h('span.clamp', {}, h('code', {}, text(values)), fact.pending && h('span.you', {}, ' in conflict')),
      shown && h('span.soft.cut', {}, who(shown.agent, shown.replica), ' ', time(shown.time)),
    ),
  );
}

/** @param {string} words */
function counters(words) {
  const fits = matcher(words);
  const found = Object.entries(read('count').data?.counters ?? {}).filter(([name]) => fits(name));
  const rows = found.map(([name, total]) =>
    h('p', { key: name }, h('b', {}, text(name)), ' ', total.toLocaleString('en')),
  );
  return rows.length > 0 && [group('Counters', rows.length), rows];
}

export function factsSection() {
  const words = filter.words.trim();
  const limit = `--limit=${lengths.facts}`;
  const { data, error } = words ? read('search', [limit, '--', words], 'facts') : read('fact list', [limit], 'facts');
  const all = data && ('facts' in data ? data.facts : data.matches);
  const found = all?.filter(fact => words || shows.internal || !fact.entity.startsWith('strata:'));
  const tools = [search('Search', bound(filter, 'words')), h('a.button', { href: '#set' }, 'Set a fact')];
  return section(
    { id: 'facts', title: 'Facts', tools },
    failure(error) ?? h('ul.facts', {}, found?.map(row)),
    found?.length === 0 &&
      !data?.more &&
      h(
        'p.soft',
        {},
        words ? 'No fact has these words.' : ['No facts yet. Try ', h('code', {}, 'strata fact set api port 9090')],
      ),
    data?.more && more('More', () => update(lengths, { facts: lengths.facts * 3 })),
    found?.length !== all?.length && more('Show Strata’s own facts', () => update(shows, { internal: true })),
    counters(words),
  );
}
