// "Timeline": what `strata log --all` prints, the newest first. Locks and internal entries appear on request.

import { command } from './actions.js';
import { h } from './dom.js';
import { bound, search, select } from './fields.js';
import { remembered } from './filters.js';
import { capital, failure, group, href, more, phone, section, text, time } from './parts.js';
import { entryText } from './people.js';
import { read, update } from './store.js';
import { MEANINGS } from './timeline_names.js';

const KINDS = [
  ['', 'Any kind'],
  ...['task', 'message', 'fact', 'file', 'operation', 'lock', 'reservation', 'agent'].map(kind => [
    kind,
    capital(kind),
  ]),
  ['copy', 'Replica'],
];
/** Whoever chooses one of these kinds asks for internal entries. */
const INTERNAL_KINDS = ['lock', 'reservation', 'copy'];
const HIDE_INTERNAL = '--hide-internal';
const TIMES = [
  ['', 'Any time'],
  ['10m', 'Last 10 min'],
  ['1h', 'Last hour'],
  ['1d', 'Last day'],
  ['7d', 'Last week'],
];
/** @type {Record<string, number>} */
const MINUTES = { '10m': 10, '1h': 60, '1d': 24 * 60, '7d': 7 * 24 * 60 };
const MESSAGES_SEARCHED = 500;
const MEANINGS_SHOWN = 8;
const NO_FILTER = { by: '', task: '', file: '', key: '', kind: '', since: '' };

/** The fields have the names of their options. */
const filter = remembered('timeline', NO_FILTER);
const shows = remembered('internal entries', { internal: false });
const lengths = { timeline: 30, recent: phone.matches ? 6 : 12, sheet: 30 };

/** @param {Partial<typeof filter>} only */
export const filterTimeline = only => update(filter, { ...NO_FILTER, ...only });

/** Under a budget, each attempt is an operation of the ledger.
 * @param {string} key */
export const isOfAttempt = key => /^work-.+-[\da-f]+$/.test(key);

/** @param {Entry} entry @returns {Record<string, string>} */
function subjectOf({ kind, task, message, file, entity, attribute, key, agent }) {
  if (message) return { fact: `#${message}`, attribute: 'message' };
  if (task && kind === 'task') return { task };
  if (file) return kind === 'file' ? { file, show: 'history' } : { path: file };
  if (entity && attribute) return { fact: entity, attribute };
  if (key && kind === 'operation') return { operation: key };
  return key && kind === 'lock' ? { lock: key } : { agent };
}

/** @param {Entry} entry */
function line(entry) {
  const [what, ...detail] = entryText(entry).split(': ');
  const title = !detail.join(': ').startsWith(entry.title ?? '') && entry.title;
  return h(
    'li',
    { key: entry.id, class: entry.action === 'failed' && 'bad' },
    time(entry.time),
    h(
      'a.clamp',
      { href: href(subjectOf(entry)) },
      text(capital(what)),
      title && h('span.detail', {}, ' · ', text(title, 80)),
      detail.length > 0 && h('span.detail', {}, ' · ', text(detail.join(': '))),
    ),
  );
}

/** @param {string[]} words @param {keyof typeof lengths} place @param {string} slot */
function entries(words, place, slot, minutes = Infinity) {
  const { data, error } = read('log --all', [...words, `--limit=${lengths[place]}`], slot);
  // A repeated read only adds entries, so the old ones leave here.
  const recent = data?.entries.filter(entry => !(Date.now() - Date.parse(entry.time) > minutes * 60000)) ?? [];
  const isFiltered = words.some(word => word !== HIDE_INTERNAL);
  return (
    failure(error) ??
    (data && [
      h('ol.entries', {}, recent.map(line).reverse()),
      recent.length === 0 && h('p.soft', {}, isFiltered ? 'No entry matches.' : 'Nothing has happened yet.'),
      data.more &&
        recent.length === data.entries.length &&
        more('Earlier', () => update(lengths, { [place]: lengths[place] * 2 })),
    ])
  );
}

/** @param {string} option A filter, such as "--task=12". */
export const historyOf = option => entries([option], 'sheet', option);

/** The messages that name a task, as "#12" or "task 12".
 * @param {WholeTask} task */
export function messagesAbout(task) {
  const { data } = read('log --all', ['--kind=message', HIDE_INTERNAL, `--limit=${MESSAGES_SEARCHED}`]);
  const about =
    data?.entries.filter(entry => entry.text.match(/(?<=#|task )\d+(@[\w-]+)?/gi)?.includes(String(task.seq))) ?? [];
  return about.length > 0 && [group('Messages', about.length), h('ol.entries', {}, about.map(line).reverse())];
}

export function recentChanges() {
  const tools = h('a.button', { href: href({ changes: 'yesterday' }) }, 'Files since yesterday');
  return section({ id: 'recent', title: 'Recent changes', tools }, entries([HIDE_INTERNAL], 'recent', 'recent'));
}

/** What was typed counts as an exact name if it has an entry. Else it is a part of a name.
 * @param {keyof typeof MEANINGS} option @returns {{name: string, note?: View}} */
function meaningOf(option) {
  const typed = filter[option].trim();
  if (!typed) return { name: '' };

  const { data, error } = read('log --all', [`--${option}=${typed}`, '--limit=1']);
  const meanings = error || data?.entries.length === 0 ? MEANINGS[option](typed) : [];
  if (meanings.length === 0) return { name: typed };
  if (meanings.length === 1)
    return { name: meanings[0].name, note: h('p.soft', {}, 'Showing ', text(meanings[0].label)) };

  const choices = meanings
    .slice(0, MEANINGS_SHOWN)
    .map(({ name, label }) => h('button.link', { onclick: () => update(filter, { [option]: name }) }, text(label, 60)));
  const rest = meanings.length - choices.length;
  return { name: typed, note: h('p.holds', {}, h('b', {}, 'Which one?'), choices, rest > 0 && `or ${rest} more`) };
}

export function timelineSection() {
  const [by, task, file] = [meaningOf('by'), meaningOf('task'), meaningOf('file')];
  const exact = { ...filter, by: by.name, task: task.name, file: file.name };
  const words = Object.entries(exact).flatMap(([name, value]) => (value ? `--${name}=${value}` : []));
  const namesInternal = INTERNAL_KINDS.includes(filter.kind) || filter.key !== '' || filter.file.trim() !== '';
  const options = shows.internal || namesInternal ? words : [...words, HIDE_INTERNAL];
  const toggle = h('input', {
    type: 'checkbox',
    checked: shows.internal || namesInternal,
    disabled: namesInternal,
    onchange: event => update(shows, { internal: event.target.checked }),
  });
  return section(
    { id: 'timeline', title: 'Timeline', note: command(['log', '--all', ...options]) },
    h(
      'div.filters',
      {},
      search('Agent', { ...bound(filter, 'by'), list: 'agent-names' }),
      search('Task', bound(filter, 'task')),
      search('File', bound(filter, 'file')),
      select('Kind', bound(filter, 'kind'), KINDS),
      select('Time', bound(filter, 'since'), TIMES),
      words.length > 0 && h('button.link', { onclick: () => filterTimeline({}) }, 'Clear'),
    ),
    [by.note, task.note, file.note],
    h('label.name.toggle', {}, toggle, 'Show locks and internal messages'),
    entries(options, 'timeline', 'timeline', MINUTES[filter.since]),
  );
}
