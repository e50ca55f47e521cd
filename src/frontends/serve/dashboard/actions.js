// Every action is a command. The page shows it beside its button, sends it, and shows how it ended.

import { post } from './connection.js';
import { find, h } from './dom.js';
import { icon } from './icons.js';
import { failure, sentence } from './parts.js';
import { repeatSlowReads } from './slow_reads.js';
import { draw, health, refresh, update } from './store.js';

/** A click must not press a button that has just appeared under the pointer. */
export const GUARD_MS = 700;

const LOST_HINT = 'it may have been done; if you press the button again, it will not happen twice';

/**
 * @typedef {object} Action
 * @property {string} place The part of the page that shows its outcome.
 * @property {Word[]} words
 * @property {Seen | null | undefined} seen See seen.js. Null: it depends on no state. Undefined: that is not read yet.
 * @property {{words: Word[], seen: Seen | null}} [undo] Only if it brings back exactly the earlier state.
 * @property {() => void} [done] Called if it succeeds.
 * @property {(data: any, words: Word[]) => View} [describe] For a command that can succeed in part. It stands for "Done".
 */

/** @type {(Action & Reply<{next?: unknown}>) | undefined} */
let last;
/** The idempotency key of an action whose answer is still missing. The same command gets it again. */
let unanswered = { command: '', key: '' };
let sending = false;
/** For GUARD_MS after an action, its address. @type {{hash?: string, timer?: number}} */
const guarded = {};
let copied = '';

/** @param {string} word */
const quote = word => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
/** @param {Word} word */
const plain = word => (typeof word === 'string' ? word : word.text);

/** The words to type into a shell for the same effect.
 * @param {Word[]} words */
function shellWords(words) {
  const piped = words.some(word => typeof word !== 'string' && word.text === '-');
  const typed = words.map(word => quote(typeof word === 'string' ? word : word.text.replace(/^@/, '@@')));
  return [piped ? 'echo - | strata' : 'strata', ...typed];
}

/** Arguments and options in their usual order, unless an argument looks like an option.
 * @param {Word[]} args @param {Word[]} options */
export const withArguments = (args, options = []) =>
  args.some(word => plain(word).startsWith('-')) ? [...options, '--', ...args] : [...args, ...options];

/** A command line. A click copies it.
 * @param {string} line @param {View} shown @param {number} [tabindex] */
export function commandLine(line, shown = h('bdi', { dir: 'ltr' }, line), tabindex) {
  async function onclick() {
    await navigator.clipboard.writeText(line);
    copied = line;
    draw();
  }
  return h(
    'button.command',
    { type: 'button', tabindex, title: 'Copy this command', onclick },
    h('code', {}, shown),
    copied === line && h('b', {}, ' copied'),
  );
}

/** The Tab key skips it, because a button beside it has the same effect.
 * @param {Word[]} words */
export function command(words) {
  const typed = shellWords(words);
  const shown = typed.map(word => [h('bdi', { dir: 'ltr' }, word.length > 160 ? `${word.slice(0, 160)}…` : word), ' ']);
  return commandLine(typed.join(' '), shown, -1);
}

/** @param {Action} action @returns {Promise<Reply<{next?: unknown}>>} */
async function send({ words, seen }) {
  const command = words.map(plain);
  const isRepeat = unanswered.command === JSON.stringify(command);
  if (!isRepeat) unanswered = { command: JSON.stringify(command), key: crypto.randomUUID() };

  const { data, error } = await post('api/run', { command, seen }, { 'Idempotency-Key': unanswered.key });
  if (error?.isUnanswered) return { error: { ...error, hint: LOST_HINT } };

  unanswered = { command: '', key: '' };
  return { data, error };
}

function guard() {
  clearTimeout(guarded.timer);
  guarded.hash = location.hash;
  guarded.timer = setTimeout(() => update(guarded, { hash: undefined }), GUARD_MS);
}

/** @param {Action} action */
export async function act(action) {
  if (sending || health.error) return;
  sending = true;
  draw();

  last = { ...action, ...(await send(action)) };
  const { error } = last;
  sending = false;
  if (!error) action.done?.();
  guard();

  repeatSlowReads();
  refresh();
  draw();
  if (error) find('.notice.bad[role=alert]')?.scrollIntoView({ block: 'nearest' });
}

/** Whether no button can be pressed now. */
export const isBusy = () => sending || guarded.hash === location.hash || health.error !== undefined;

/**
 * @typedef {object} ButtonOptions
 * @property {View} [input]
 * @property {string} [id]
 * @property {string} [key] In a list that changes, it keeps the button with its subject.
 * @property {() => boolean} [allowed]
 * @property {boolean} [disabled]
 * @property {View} [warning]
 * @property {boolean} [waits] Its warning is not known yet.
 */

/** A button with its command. It is a form, so Enter in its input presses it.
 * @param {View} label @param {Action} action @param {ButtonOptions} options */
export function button(label, action, { input, id, key, allowed, disabled, warning, waits } = {}) {
  const isOff = disabled || waits || action.seen === undefined || isBusy();
  /** @param {Event} event */
  function onsubmit(event) {
    event.preventDefault();
    if (!isOff && (allowed?.() ?? true)) act(action);
  }
  return h(
    'form.action',
    { id, key, onsubmit },
    warning && h('p.warning.you', {}, warning),
    h('div.choice', {}, h('button.answer', { 'aria-disabled': isOff }, label), input),
    command(action.words),
  );
}

export function undo() {
  if (last?.undo && !last.error) act({ place: last.place, ...last.undo });
}

/** @param {string} place */
export const refusalAt = place => (last?.place === place ? last.error : undefined);

/** @param {string} place */
export function forget(place) {
  if (last?.place === place) last = undefined;
}

/** @param {Word[]} words */
export const doneNotice = words => h('div.notice', {}, icon('done'), h('b', {}, 'Done'), command(words));

/** How the last action ended, if it belongs here.
 * @param {string} place */
export function outcome(place, disabled = false) {
  const here = last?.place === place ? last : undefined;
  const next = here?.data?.next;
  const done = here && [
    here.data && here.describe ? here.describe(here.data, here.words) : doneNotice(here.words),
    typeof next === 'string' && h('p', {}, sentence(next)),
    here.undo && button('Take it back', { place, ...here.undo }, { disabled }),
  ];
  function close() {
    forget(place);
    draw();
  }

  const dismiss = here && h('button.quiet.narrow', { onclick: close }, 'Dismiss');
  return h('div.outcome', { role: 'status' }, failure(here?.error) ?? done, dismiss);
}
