// Every action is a command. The page shows it beside its button, sends it, and shows how it ended.

import { post } from './connection.js';
import { h } from './dom.js';
import { icon } from './icons.js';
import { failure } from './parts.js';
import { draw, health, refresh } from './store.js';

/**
 * @typedef {object} Action
 * @property {string} place The part of the page that shows its outcome.
 * @property {Word[]} words
 * @property {Word[]} [undo]
 * @property {() => Promise<Failure | undefined>} [check] Called before it is sent. A failure stops it.
 * @property {() => void} [done] Called if it succeeds.
 */

/** @type {(Action & {error?: Failure}) | undefined} */
let last;
let sending = false;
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

/** @param {Action} action */
export async function act(action) {
  if (sending || health.error) return;
  sending = true;
  draw();
  const refusal = await action.check?.();
  const error = refusal ?? (await post('api/run', action.words.map(plain))).error;
  sending = false;
  last = { ...action, error };
  if (!error) action.done?.();
  refresh();
  draw();
}

/**
 * A button with its command. It is a form, so Enter in its input presses it.
 * @param {View} label @param {Action} action
 * @param {{input?: View, id?: string, allowed?: () => boolean, disabled?: boolean}} options
 */
export function button(label, action, { input, id, allowed, disabled } = {}) {
  /** @param {Event} event */
  function onsubmit(event) {
    event.preventDefault();
    if (!disabled && (allowed?.() ?? true)) act(action);
  }
  return h(
    'form.action',
    { id, onsubmit },
    h(
      'div.choice',
      {},
      h('button.answer', { 'aria-disabled': disabled || sending || health.error !== undefined }, label),
      input,
    ),
    command(action.words),
  );
}

export function undo() {
  if (last?.undo && !last.error) act({ place: last.place, words: last.undo });
}

/** @param {string} place */
export const refusalAt = place => (last?.place === place ? last.error : undefined);

/** @param {string} place */
export function forget(place) {
  if (last?.place === place) last = undefined;
}

/** How the last action ended, if it belongs here.
 * @param {string} place */
export function outcome(place, disabled = false) {
  const here = last?.place === place ? last : undefined;
  const done = here && [
    h('div.notice', {}, icon('done'), h('b', {}, 'Done'), command(here.words)),
    here.undo && button('Take it back', { place, words: here.undo }, { disabled }),
  ];
  return h('div.outcome', { role: 'status' }, failure(here?.error) ?? done);
}
