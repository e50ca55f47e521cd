// Changes of shared files as coloured diffs: of all files since a time, of one author, or of one folder with its deleted files.

import { button, command, outcome, withArguments } from './actions.js';
import { parameter } from './address.js';
import { authorSummary } from './change_authors.js';
import { diffRow, hunkLines } from './diff_view.js';
import { h } from './dom.js';
import { icon } from './icons.js';
import { author, capital, clock, count, failure, href, more, text, time } from './parts.js';
import { seenPath } from './seen.js';
import { readSlowly } from './slow_reads.js';
import { draw, update } from './store.js';
import { readDryRun, takeBackButton, takeBackForm } from './take_back.js';

/** Each read asks for this many files. */
const PAGE_FILES = 20;
const FIRST_LINES = 40;
const DELETED_NAMED = 12;
/** One `rm -r` may reach Strata in several steps. Deletions that are closer than this belong together. */
const SAME_DELETION_MS = 60000;

/** @type {Record<string, {label: string, daysAgo: number}>} */
const PERIODS = {
  today: { label: 'Today', daysAgo: 0 },
  yesterday: { label: 'Since yesterday', daysAgo: 1 },
  week: { label: '7 days', daysAgo: 7 },
  month: { label: '30 days', daysAgo: 30 },
};

const state = { pages: 1 };
/** How many lines the operator has asked to see, by file and time. @type {Map<string, number>} */
const lengths = new Map();

export function showFewerChanges() {
  state.pages = 1;
  lengths.clear();
}

/** A period begins at local midnight.
 * @param {string} period */
export function startOf(period) {
  const day = new Date();
  day.setHours(0, 0, 0, 0);
  day.setDate(day.getDate() - PERIODS[period].daysAgo);
  return day.toISOString();
}

/** The way back to the tree, and to each folder above a file or folder.
 * @param {string} path @param {View} [last] */
export function pathHeading(path, last) {
  const names = path.replace(/\/$/, '').split('/');
  const folders = names
    .slice(0, -1)
    .map((name, index) => [
      h('a.link', { href: href({ folder: `${names.slice(0, index + 1).join('/')}/` }) }, text(name)),
      ' / ',
    ]);
  return h(
    'h3.path',
    {},
    h('a.link', { href: '#files' }, 'All files'),
    ' / ',
    folders,
    h('b', {}, last ?? text(names.at(-1) ?? '')),
  );
}

/** @param {FileChange} change */
function diff(change) {
  const key = `${change.time} ${change.file}`;
  const length = lengths.get(key) ?? FIRST_LINES;
  const lines = hunkLines(change.diff);
  function extend() {
    lengths.set(key, length + 500);
    draw();
  }

  return [
    lines.slice(0, length).map(diffRow),
    lines.length > length && more(count(lines.length - length, 'more line'), extend),
    lines.length <= length && change.cut && h('p.soft.remark', {}, 'The rest is too long for the dashboard.'),
    lines.length === 0 && h('p.soft.remark', {}, 'The file is empty.'),
  ];
}

/** @param {Origin[]} authors */
const authorNames = authors => authors.map((one, index) => [index > 0 && ', ', author(one)]);

/** @param {FileChange} change @param {View} title @param {View} [tools] @param {View} [form] */
export const changeCard = (change, title, tools, form) =>
  h(
    'li.change',
    { key: `${change.time} ${change.file}` },
    h(
      'header',
      {},
      title,
      change.authors && h('span', {}, `${capital(change.change)} by `, authorNames(change.authors)),
      h('span.soft', {}, time(change.time)),
      change.concurrent &&
        h('span.you', { title: 'Its author had not received an edit of another machine' }, 'concurrent'),
      h('span.soft.end', {}, `+${change.added} −${change.removed}`),
      tools,
    ),
    form,
    diff(change),
  );

/** @param {FileChange} one */
const fileCard = one => changeCard(one, h('a.link.file-name', { href: href({ file: one.file }) }, text(one.file)));

/** @param {string[]} selector */
function changesBy(selector) {
  const { data, error } = readDryRun(selector);
  if (!data) return failure(error);

  const files = /** @type {TakenBack} */ (data).files.filter(one => one.diff);
  const shown = files.slice(0, state.pages * PAGE_FILES);
  return [
    takeBackForm(selector) ?? h('p.authors', {}, takeBackButton('Take these back…', selector)),
    h('ol.changes', {}, shown.map(fileCard)),
    moreFiles(files.length - shown.length),
  ];
}

/** @param {number} rest */
const moreFiles = rest => rest > 0 && more(count(rest, 'more file'), () => update(state, { pages: state.pages + 1 }));

/** @param {SharedFile[]} files @param {string} since @param {number} index */
function readPage(files, since, index) {
  const paths = files.map(one => one.file);
  const signs = files.map(one => one.time);
  return readSlowly('diff --since', [since, '--', ...paths], `changes ${since} ${index}`, signs);
}

/** A file that was added and deleted within the period has changed, but leaves no diff.
 * @param {number} changedCount @param {string} since */
function noDifference(changedCount, since) {
  if (changedCount === 0) return `Nothing has changed since ${clock(since)}.`;
  return `${count(changedCount, 'file')} changed and changed back, or came and went. So nothing differs from ${clock(since)}.`;
}

/** @param {SharedFile[]} files @param {string} since */
function changesSince(files, since) {
  const changed = files.filter(({ time = '' }) => time > since).sort(newestFirst);
  const pages = Array.from({ length: Math.min(state.pages, Math.ceil(changed.length / PAGE_FILES)) }, (_, index) =>
    readPage(changed.slice(index * PAGE_FILES, (index + 1) * PAGE_FILES), since, index),
  );
  // While a read is on its way, a file may have moved from one page to the next.
  const changes = new Map(pages.flatMap(page => page.data?.changes ?? []).map(one => [one.file, one]));
  const rest = changed.length - state.pages * PAGE_FILES;
  const isEmpty = changes.size === 0 && rest <= 0 && pages.every(page => page.data);

  return [
    failure(pages.find(page => page.error)?.error),
    isEmpty && h('p.soft', {}, noDifference(changed.length, since)),
    h('ol.changes', {}, [...changes.values()].map(fileCard)),
    moreFiles(rest),
  ];
}

/** @param {SharedFile} a @param {SharedFile} b */
function newestFirst({ time: a = '' }, { time: b = '' }) {
  return Number(a < b) - Number(a > b);
}

/** @param {SharedFile[]} files @param {string} [folder] */
function changes(files, folder) {
  const asked = parameter('changes') ?? '';
  const period = Object.hasOwn(PERIODS, asked) ? asked : 'yesterday';
  const since = startOf(period);
  const by = parameter('by');
  const selector = withArguments(folder ? [folder] : [], [...(by ? [`--by=${by}`] : []), '--since', since]).map(String);
  const tabs = Object.entries(PERIODS).map(([name, { label }]) =>
    h(
      'a',
      {
        href: href({ ...(folder && { folder }), changes: name, ...(by && { by }) }),
        'aria-current': name === period && 'true',
      },
      label,
    ),
  );
  return [
    h('div.review-bar', {}, h('p', {}, tabs), command(['diff', ...selector])),
    !folder && authorSummary(period, since, by),
    by ? changesBy(selector) : changesSince(files, since),
  ];
}

/** @param {SharedFile[]} files */
export const changesPage = files => [pathHeading('', 'What changed'), outcome('file'), changes(files)];

/** The files of the latest deletion, the newest first.
 * @param {SharedFile[]} deleted */
function lastDeletion(deleted) {
  const sorted = deleted.toSorted(newestFirst);
  const times = sorted.map(one => Date.parse(one.time ?? ''));
  const end = times.findIndex((ms, index) => times[index - 1] - ms > SAME_DELETION_MS);
  return end < 0 ? sorted : sorted.slice(0, end);
}

/** Brings back what was deleted from `since` on, and leaves all other files as they are.
 * @param {string} path @param {string} since */
export function undeleteWords(path, since) {
  const justBefore = new Date(Date.parse(since) - 1).toISOString();
  return ['revert', ...withArguments([path], ['--deleted', '--to', justBefore])];
}

/** @param {SharedFile[]} deleted @param {string} folder */
function deletedFiles(deleted, folder) {
  const last = lastDeletion(deleted);
  const since = last.at(-1)?.time ?? '';
  const rest = last.length - DELETED_NAMED;
  const earlier = deleted.length - last.length;
  const names = last
    .toReversed()
    .slice(0, DELETED_NAMED)
    .map((one, index) => [
      index > 0 && ', ',
      h('a.link', { href: href({ file: one.file }) }, text(one.file.slice(folder.length))),
    ]);
  return h(
    'div.attention',
    {},
    h('p', {}, icon('deletion'), ' ', h('b', {}, `${count(last.length, 'file')} deleted`), ', ', time(since)),
    h('p', {}, names, rest > 0 && `, and ${rest.toLocaleString('en')} more`),
    button(`Restore ${count(last.length, 'file')}`, {
      place: 'file',
      words: undeleteWords(folder, since),
      seen: seenPath(folder),
    }),
    earlier > 0 && h('p.soft', {}, `${count(earlier, 'file')} went earlier, and can be restored afterwards.`),
  );
}

/** @param {SharedFile[]} all @param {string} folder With its slash. */
export function folderPage(all, folder) {
  const files = all.filter(one => one.file.startsWith(folder));
  if (files.length === 0) return [pathHeading(folder), h('p.soft', {}, 'No replica shares a file in this folder.')];

  const deleted = files.filter(one => one.deleted);
  return [
    pathHeading(folder),
    deleted.length > 0 && deletedFiles(deleted, folder),
    outcome('file'),
    changes(files, folder),
  ];
}
