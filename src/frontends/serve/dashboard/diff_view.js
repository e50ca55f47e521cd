// The diff of a task. Git makes it; the page only colours it, and folds its files.

import { command } from './actions.js';
import { h } from './dom.js';
import { changeSize, count, failure, more, sentence, text } from './parts.js';
import { readSlowly, repeatSlowReads } from './slow_reads.js';
import { draw, update } from './store.js';

/** A browser needs seconds for 50,000 lines. So a file shows this many, and more on request. */
const CHUNK_LINES = 500;
/** Files begin unfolded while they have no more lines than this together. */
const UNFOLDED_LINES_MAX = 1500;
const FILES_SHOWN = 200;
const LINE_LENGTH_MAX = 2000;

/**
 * @typedef {{kind: string, number?: number, text: string}} DiffLine
 * @typedef {object} DiffFile
 * @property {string} name
 * @property {DiffLine[]} lines
 * @property {number} added
 * @property {number} removed
 * @property {boolean} isOpen
 * @property {Tag[]} chunks The lines that are shown. They are made once, so a later drawing skips them.
 */

const state = {
  /** The diff that `files` was made from. */
  parsed: '',
  /** @type {DiffFile[]} */
  files: [],
  filesShown: FILES_SHOWN,
};

/** "diff --git a/NAME b/NAME" has the same name twice, unless a later line says otherwise.
 * @param {string} line @returns {DiffFile} */
function newFile(line) {
  const names = line.slice('diff --git '.length);
  const name = names.slice((names.length + 1) / 2).replace(/^("?)b\//, '$1');
  return { name, lines: [], added: 0, removed: 0, isOpen: false, chunks: [] };
}

/** @param {DiffFile} file @param {string} line */
function addHeading(file, line) {
  file.name = line.match(/^(?:rename|copy) to (.*)/s)?.[1] ?? file.name;
  if (!/^(index |--- |\+\+\+ |$)/.test(line)) file.lines.push({ kind: 'about', text: line });
}

/** @param {DiffFile} file @param {string} line @param {{old: number, new: number}} next The numbers of the lines. */
function addLine(file, line, next) {
  if (line.startsWith('+')) {
    file.added++;
    file.lines.push({ kind: 'added', number: next.new++, text: line });
  } else if (line.startsWith('-')) {
    file.removed++;
    file.lines.push({ kind: 'removed', number: next.old++, text: line });
  } else if (line.startsWith(' ') || line === '') {
    next.old++;
    file.lines.push({ kind: 'same', number: next.new++, text: line });
  } else {
    file.lines.push({ kind: 'about', text: line });
  }
}

/** @param {string} line The numbers of the lines after it, if it begins a hunk. */
function hunkStart(line) {
  const hunk = line.match(/^@@ -(\d+)\S* \+(\d+)/);
  return hunk ? { old: Number(hunk[1]), new: Number(hunk[2]) } : undefined;
}

/** The lines of one file's hunks. Their numbers say where they are, so a row of dots stands for each heading.
 * A space follows each sign, which would else run into the dash of a list.
 * @param {string} hunks */
export function hunkLines(hunks) {
  const file = newFile('');
  let next = { old: 1, new: 1 };
  for (const line of hunks.split('\n').filter(Boolean)) {
    const start = hunkStart(line);
    next = start ?? next;
    if (!start || file.lines.length > 0) addLine(file, start ? '⋯' : `${line[0]} ${line.slice(1)}`, next);
  }
  return file.lines;
}

/** Git puts a sign before each line of a file. So no such line can pass for a heading.
 * @param {string} diff */
function parse(diff) {
  /** @type {DiffFile[]} */
  const files = [];
  /** @type {{old: number, new: number} | undefined} */
  let next;

  for (const line of diff.replace(/\n$/, '').split('\n')) {
    const file = files.at(-1);
    next = hunkStart(line) ?? next;

    if (line.startsWith('diff --git ')) {
      files.push(newFile(line));
      next = undefined;
    } else if (file && next) {
      addLine(file, line, next);
    } else if (file) {
      addHeading(file, line);
    }
  }
  return files;
}

/** @param {DiffLine} line */
export function diffRow({ kind, number, text }) {
  const hidden = text.length - LINE_LENGTH_MAX;
  return h(
    'div.line',
    { class: kind, 'data-number': number },
    h(
      'span',
      {},
      text.slice(0, LINE_LENGTH_MAX),
      hidden > 0 && h('b', {}, ` … and ${count(hidden, 'more character')}`),
    ),
  );
}

/** @param {DiffFile} file */
function withNextChunk({ lines, chunks }) {
  const from = chunks.length * CHUNK_LINES;
  return [...chunks, h('div', {}, lines.slice(from, from + CHUNK_LINES).map(diffRow))];
}

/** @param {DiffFile} file */
const unfolded = file => ({ isOpen: true, chunks: file.chunks.length > 0 ? file.chunks : withNextChunk(file) });

/** @param {DiffFile[]} files */
function unfoldShortOnes(files) {
  let room = UNFOLDED_LINES_MAX;
  for (const file of files.filter(one => one.lines.length <= CHUNK_LINES)) {
    room -= file.lines.length;
    if (room >= 0) Object.assign(file, unfolded(file));
  }
}

/** If the diff is the same as before, its files stay folded as they are.
 * @param {string} diff */
function show(diff) {
  if (diff === state.parsed) return;

  const files = parse(diff);
  unfoldShortOnes(files);
  Object.assign(state, { parsed: diff, files, filesShown: FILES_SHOWN });
}

function readAgain() {
  repeatSlowReads();
  draw();
}

/** @param {DiffFile} file */
function fileView(file) {
  const rest = file.lines.length - file.chunks.length * CHUNK_LINES;
  const onclick = () => update(file, file.isOpen ? { isOpen: false } : unfolded(file));
  return h(
    'div.diff-file',
    {},
    h(
      'button',
      { 'aria-expanded': String(file.isOpen), onclick },
      h('code', {}, text(file.name)),
      h('span.soft.end', {}, `+${file.added} −${file.removed}`),
    ),
    file.isOpen && [
      file.chunks,
      rest > 0 && more(count(rest, 'more line'), () => update(file, { chunks: withNextChunk(file) })),
    ],
  );
}

/** @param {WholeTask} task @param {Attempt[]} attempts */
export function diffView(task, attempts) {
  const id = String(task.seq);
  const signs = [task.state, task.commit, task.change, attempts.map(one => one.ended)];
  const { data, error } = readSlowly('diff', [id, '--with-text'], `diff ${id}`, signs);

  const again = more('Read it again', readAgain);
  if (error?.code === 'not_found') return [h('p.soft', {}, sentence(error.message)), again];
  if (error) return [failure(error), again];
  if (!data) return h('p.soft', {}, 'Git makes the diff…');

  show(data.text);
  const rest = state.files.length - state.filesShown;
  return [
    h('div.holds', {}, h('b', {}, changeSize(data) || 'No file has changed.'), command(['diff', id])),
    data.cut && h('p.notice.warn', {}, 'This is only the first 2.5 MB of the diff. The command above shows all.'),
    h('div.diff', {}, state.files.slice(0, state.filesShown).map(fileView)),
    rest > 0 && more(count(rest, 'more file'), () => update(state, { filesShown: state.filesShown + FILES_SHOWN })),
    !task.change?.landed && again,
  ];
}
