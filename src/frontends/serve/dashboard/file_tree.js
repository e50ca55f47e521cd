// The shared files as a tree. Only open folders are drawn, and of each only the first rows, so a drawing
// costs the same for 50 files and for 5,000.

import { h } from './dom.js';
import { bound, search, select } from './fields.js';
import { startOf } from './file_changes.js';
import { matcher, remembered } from './filters.js';
import { icon } from './icons.js';
import { count, href, more, text, time } from './parts.js';
import { draw } from './store.js';
import { caseOfFile } from './workspace.js';

const ROWS = 100;
/** While a filter leaves no more files than this, their folders are open. */
const UNFOLDED_MAX = 100;
/** An older deletion appears only with a filter. */
const DELETED_SHOWN_MS = 30 * 24 * 3600 * 1000;

/** @param {SharedFile} one @param {string} since */
const isRecent = (one, since) => one.time !== undefined && one.time > since;

/** @type {Record<string, {label: string, fits: (one: SharedFile, since: string) => unknown}>} */
const MARKS = {
  '': { label: 'All files', fits: () => true },
  changed: { label: 'Changed', fits: isRecent },
  conflicts: { label: 'Conflicts', fits: one => one.conflicts },
  deleted: { label: 'Deleted', fits: one => one.deleted },
  left_out: { label: 'Left out', fits: one => one.left_out },
  untracked: { label: 'Not tracked here', fits: one => one.untracked },
};

/**
 * @typedef {object} Folder
 * @property {string} path With its slash; "" is the top.
 * @property {Map<string, Folder>} folders
 * @property {SharedFile[]} files
 * @property {{all: number, changed: number, conflicts: number, deleted: number, leftOut: number}} counts At any depth.
 */

const filter = remembered('files', { words: '', mark: '' });
/** By path: what the operator has opened or closed, and how many rows a folder shows.
 * @type {{open: Map<string, boolean>, rows: Map<string, number>}} */
const chosen = { open: new Map(), rows: new Map() };
/** @type {{files?: SharedFile[], filter?: string, top?: Folder}} */
const built = {};

/** Opens the folders above a file, and a folder itself.
 * @param {string} path */
export function reveal(path) {
  for (const slash of path.matchAll(/\//g)) chosen.open.set(path.slice(0, slash.index + 1), true);
}

/** @param {string} path @returns {Folder} */
const newFolder = path => ({
  path,
  folders: new Map(),
  files: [],
  counts: { all: 0, changed: 0, conflicts: 0, deleted: 0, leftOut: 0 },
});

/** @param {Folder} top @param {SharedFile} one @param {string} since */
function insert(top, one, since) {
  const above = [top];
  for (const name of one.file.split('/').slice(0, -1)) {
    const parent = above[above.length - 1];
    const folder = parent.folders.get(name) ?? newFolder(`${parent.path}${name}/`);
    parent.folders.set(name, folder);
    above.push(folder);
  }

  above[above.length - 1].files.push(one);
  for (const { counts } of above) {
    counts.all++;
    counts.changed += Number(!one.deleted && isRecent(one, since));
    counts.conflicts += one.conflicts?.length ?? 0;
    counts.deleted += Number(one.deleted ?? false);
    counts.leftOut += Number(one.left_out !== undefined);
  }
}

const isFiltered = () => filter.words.trim() !== '' || filter.mark !== '';

/** @param {SharedFile[]} files @param {string} since */
function build(files, since) {
  const hasWords = filter.words.trim() ? matcher(filter.words) : () => true;
  const longAgo = isFiltered() ? '' : new Date(Date.now() - DELETED_SHOWN_MS).toISOString();
  const top = newFolder('');
  for (const one of files) {
    const isForgotten = one.deleted && !isRecent(one, longAgo);
    if (!isForgotten && MARKS[filter.mark].fits(one, since) && hasWords(one.file)) insert(top, one, since);
  }
  return top;
}

const { compare } = new Intl.Collator('en', { numeric: true });

/** @param {string} path */
const lastName = path => path.replace(/\/$/, '').split('/').pop() ?? '';

/** @param {SharedFile} one @param {string} since */
function mark(one, since) {
  if (one.conflicts) return h('span.you', {}, count(one.conflicts.length, 'conflict'));
  if (caseOfFile(one.file)) return h('span.you', {}, 'needs you');
  if (one.left_out) return h('span.soft', {}, one.time ? 'not in sync' : 'left out');
  if (one.deleted) return h('span.soft', {}, 'deleted');
  if (one.untracked) return h('span.soft', {}, 'not tracked here');
  return isRecent(one, since) && h('span.soft.recent', { title: 'Changed since yesterday' }, time(one.time ?? null));
}

/** @typedef {{since: string, path: string | undefined, unfolds: boolean}} Drawing */

/** @param {SharedFile} one @param {Drawing} drawing */
const fileRow = (one, { since, path }) =>
  h(
    'li',
    { key: one.file },
    h(
      'a.tree-row',
      { href: href({ file: one.file }), title: one.file, 'aria-current': one.file === path && 'page' },
      icon(one.conflicts ? 'conflict' : 'file'),
      h('span.cut', { class: (one.deleted && 'gone') || (!one.time && 'soft') }, text(lastName(one.file))),
      h('span.end', {}, mark(one, since)),
    ),
  );

/** @param {Folder} folder */
function folderMark({ counts }) {
  if (counts.conflicts > 0) return h('span.you', {}, count(counts.conflicts, 'conflict'));
  const leftOut = counts.leftOut > 0 && `${counts.leftOut.toLocaleString('en')} left out`;
  if (counts.changed === 0) return leftOut && h('span.soft', {}, leftOut);
  return h('span.soft.recent', {}, `${counts.changed.toLocaleString('en')} changed`, leftOut && `, ${leftOut}`);
}

/** @param {Folder} folder @param {Drawing} drawing @returns {Tag} */
function folderRow(folder, drawing) {
  const { path, counts } = folder;
  const isOpen = chosen.open.get(path) ?? drawing.unfolds;
  function onclick() {
    chosen.open.set(path, !isOpen);
    draw();
  }

  return h(
    'li',
    { key: path },
    h(
      'div.name',
      {},
      h(
        'button.tree-row.cut',
        { 'aria-expanded': String(isOpen), title: path, onclick },
        icon(isOpen ? 'unfolded' : 'folded'),
        h('b.cut', { class: counts.deleted === counts.all && 'gone' }, text(lastName(path))),
        h('span.end', {}, folderMark(folder)),
      ),
      counts.deleted > 0 &&
        h('a.link.deletions', { href: href({ folder: path }) }, `${counts.deleted.toLocaleString('en')} deleted`),
    ),
    isOpen && content(folder, drawing),
  );
}

/** @param {Folder} folder @param {Drawing} drawing */
function content(folder, drawing) {
  const limit = chosen.rows.get(folder.path) ?? ROWS;
  const folders = [...folder.folders.values()].sort((a, b) => compare(a.path, b.path)).slice(0, limit);
  const files = folder.files.sort((a, b) => compare(a.file, b.file)).slice(0, limit - folders.length);
  const rest = folder.folders.size + folder.files.length - limit;
  function extend() {
    chosen.rows.set(folder.path, limit + 3 * ROWS);
    draw();
  }

  return h(
    'ul',
    {},
    folders.map(one => folderRow(one, drawing)),
    files.map(one => fileRow(one, drawing)),
    rest > 0 && h('li', {}, more(`${rest.toLocaleString('en')} more`, extend)),
  );
}

/** @param {SharedFile[]} files @param {string | undefined} path Of the file that is shown. */
export function fileTree(files, path) {
  const since = startOf('yesterday');
  const asked = JSON.stringify([filter, since]);
  if (built.filter !== undefined && built.filter !== asked) chosen.open.clear();
  if (!built.top || built.files !== files || built.filter !== asked)
    Object.assign(built, { files, filter: asked, top: build(files, since) });

  const top = built.top ?? newFolder('');
  const marks = Object.entries(MARKS).map(([name, { label }]) => [name, label]);
  return h(
    'div.tree',
    {},
    h('div.filters', {}, search('Find a file', bound(filter, 'words')), select('Show', bound(filter, 'mark'), marks)),
    isFiltered() &&
      h('p.soft', { role: 'status' }, top.counts.all > 0 ? count(top.counts.all, 'file') : 'No file matches.'),
    content(top, { since, path, unfolds: isFiltered() && top.counts.all <= UNFOLDED_MAX }),
  );
}
