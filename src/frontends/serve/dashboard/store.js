// The page is a function of what commands print. A view calls read() for what it shows, and gets
// the last reply. After each change, one request repeats the reads of the last drawing.

import { post } from './connection.js';
import { patch } from './dom.js';

/** By slot. @type {Map<string, Reply<any> & {asked: string}>} */
const replies = new Map();
/** The reads of the last drawing, by slot. @type {Map<string, string[]>} */
const wanted = new Map();
/** @type {() => Tag} */
let view;
let busy = false;
let outdated = false;

/** Why the last request failed as a whole, and when one last succeeded. */
export const health = { error: /** @type {Failure | undefined} */ (undefined), at: '' };

/**
 * @template {keyof Reads} Command
 * @param {Command} command
 * @param {string[]} words
 * @param {string} slot While a read with new words is on its way, its slot shows the old reply.
 * @returns {Reply<Reads[Command]>}
 */
export function read(command, words = [], slot = JSON.stringify([command, words])) {
  wanted.set(slot, [...command.split(' '), ...words]);
  return replies.get(slot) ?? {};
}

/** For a read that is too large to repeat after each change.
 * @template {keyof Reads} Command
 * @param {Command} command @param {string[]} words @returns {Promise<Reply<Reads[Command]>>} */
export async function readOnce(command, words) {
  const answers = await post('api/read', [[...command.split(' '), ...words]]);
  return answers.error ? answers : answers[0];
}

/** A filter may scan the whole timeline. So a repeat asks only for what is new.
 * @param {string} slot @param {string[]} words @returns {Reads['log --all'] | undefined} */
function timelineSoFar(slot, words) {
  const reply = replies.get(slot);
  return words[1] === '--all' && reply?.asked === JSON.stringify(words) && !reply.error ? reply.data : undefined;
}

/** @param {string[]} words @param {Reads['log --all'] | undefined} earlier */
const continuing = (words, earlier) =>
  earlier ? [...words.filter(word => !word.startsWith('--since=')), `--since=${earlier.next}`] : words;

/** After an error, the slot keeps its data.
 * @param {string} slot @param {string[]} words @param {Reply<any>} reply @param {Reads['log --all'] | undefined} earlier */
function keep(slot, words, { data, error }, earlier) {
  const restored = earlier && data && parseInt(data.next) < parseInt(earlier.next);
  if (earlier && data) {
    const limit = Number(words.find(word => word.startsWith('--limit='))?.split('=')[1]);
    // A machine that was offline sends entries of the past.
    const entries = [...earlier.entries, ...data.entries].sort((a, b) => a.time.localeCompare(b.time));
    data = { ...data, entries: entries.slice(-limit), more: earlier.more || entries.length > limit };
  }
  replies.set(slot, { data: data ?? replies.get(slot)?.data, error, asked: restored ? '' : JSON.stringify(words) });
}

async function fetchWanted() {
  const reads = [...wanted].filter(([slot, words]) => outdated || replies.get(slot)?.asked !== JSON.stringify(words));
  if (busy || reads.length === 0 || (health.error && !outdated)) return;
  busy = true;
  outdated = false;
  const earlier = reads.map(([slot, words]) => timelineSoFar(slot, words));
  const answers = await post(
    'api/read',
    reads.map(([, words], index) => continuing(words, earlier[index])),
  );
  busy = false;
  health.error = answers.error;
  if (!answers.error) {
    health.at = new Date().toISOString();
    reads.forEach(([slot, words], index) => keep(slot, words, answers[index], earlier[index]));
  }
  draw();
}

export function draw() {
  const focused = document.activeElement;
  wanted.clear();
  patch(document.body, view());
  for (const slot of replies.keys()) if (!wanted.has(slot)) replies.delete(slot);
  // An element that has moved loses the focus. Each focus() costs a layout.
  if (focused instanceof HTMLElement && focused !== document.body && document.activeElement === document.body)
    focused.focus({ preventScroll: true });
  document.dispatchEvent(new Event('drawn'));
  fetchWanted();
}

/** What each library exports, or null while it loads. @type {Map<string, { default?: unknown } | null>} */
const libraries = new Map();

/** Whether a view can use a library. The first call loads it, and then draws again.
 * @param {string} file */
export function hasLibrary(file) {
  // A browser never repeats an import that has failed, so each try has its own address.
  if (!libraries.has(file) && !health.error) {
    libraries.set(file, null);
    import(`./${file}?${Date.now()}`).then(
      library => {
        libraries.set(file, library);
        draw();
      },
      () => libraries.delete(file),
    );
  }
  return Boolean(libraries.get(file));
}

/** The default export of a library that has arrived, if it has one.
 * @param {string} file */
export function exportOf(file) {
  return libraries.get(file)?.default;
}

export function refresh() {
  outdated = true;
  fetchWanted();
}

/** @param {() => Tag} body */
export function start(body) {
  view = body;
  draw();
}

/** Changes the state of a view, and draws.
 * @template {object} State @param {State} state @param {Partial<State>} change */
export function update(state, change) {
  Object.assign(state, change);
  draw();
}
