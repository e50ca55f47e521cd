// "Facts": search, and the history of one value.

import { button, outcome, withArguments } from './actions.js';
import { h } from './dom.js';
import { bound, search } from './fields.js';
import { block, failure, href, more, section, sheet, text, time, who } from './parts.js';
import { read, update } from './store.js';

const filter = { words: '' };
const shows = { internal: false };
const lengths = { facts: 30, history: 20 };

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

export function factsSection() {
  const words = filter.words.trim();
  const limit = `--limit=${lengths.facts}`;
  const { data, error } = words ? read('search', [limit, '--', words], 'facts') : read('fact list', [limit], 'facts');
  const all = data && ('facts' in data ? data.facts : data.matches);
  const found = all?.filter(fact => words || shows.internal || !fact.entity.startsWith('strata:'));
  return section(
    { id: 'facts', title: 'Facts', tools: search('Search', bound(filter, 'words')) },
    failure(error) ?? h('ul.facts', {}, found?.map(row)),
    found?.length === 0 &&
      !data?.more &&
      h(
        'p.soft',
        {},
        words ? 'Nothing has these words.' : ['No facts yet. Try ', h('code', {}, 'strata fact set api port 9090')],
      ),
    data?.more && more('More', () => update(lengths, { facts: lengths.facts * 3 })),
    found?.length !== all?.length && more('Show Strata’s own facts', () => update(shows, { internal: true })),
  );
}

/** The command that writes an old value again. It fails if the value has changed meanwhile.
 * @param {string[]} subject @param {Change} old @param {Change | undefined} now @returns {Word[]} */
function restoring(subject, old, now) {
  const expect = old.kind !== 'add' && now?.kind === 'set' ? ['--expect', { text: now.value ?? '' }] : [];
  const value = old.kind === 'unset' ? [] : [{ text: old.value ?? '' }];
  return ['fact', old.kind, ...withArguments([...subject, ...value], [...(old.link ? ['--link'] : []), ...expect])];
}

/** @param {string} entity @param {string} attribute */
export function factSheet(entity, attribute) {
  const { data, error } = read(
    'history',
    [`--limit=${lengths.history}`, '--', entity, attribute],
    `history ${entity}\n${attribute}`,
  );
  const now = data?.events.find(change => change.current);
  /** @param {Change} change */
  const version = change =>
    h(
      'div.decide',
      { key: change.id },
      h(
        'p.soft',
        {},
        `${change.kind} by `,
        who(change.agent, change.replica),
        ', ',
        time(change.time),
        change.current && h('b', {}, ' · current'),
      ),
      change.value && block(change.value),
      !change.current &&
        ['set', 'unset', 'add'].includes(change.kind) &&
        button('Restore', { place: 'sheet', words: restoring([entity, attribute], change, now) }),
    );
  return sheet(
    'History',
    [text(entity), ' ', text(attribute)],
    failure(error),
    data?.events.map(version),
    data?.more && more('Earlier', () => update(lengths, { history: lengths.history * 2 })),
    outcome('sheet'),
  );
}
