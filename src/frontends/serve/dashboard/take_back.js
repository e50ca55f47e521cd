// Taking back selected changes. The first button shows the dry run, and the second acts.
// A selector is the words that `diff` and `revert` share, such as `--by NAME --since TIME`.

import { button, commandLine, doneNotice } from './actions.js';
import { h } from './dom.js';
import { failure } from './parts.js';
import { pick } from './seen.js';
import { readSlowly } from './slow_reads.js';
import { update } from './store.js';
import { leavesSome, planRows, takesSome } from './take_back_plan.js';
import { status } from './workspace.js';

/** The selector whose dry run is shown. */
const state = { open: '' };

export const forgetTakeBack = () => Object.assign(state, { open: '' });

/** @param {string[]} selector @returns {Reply<any>} With a selector, `diff` is the dry run of `revert`. */
export const readDryRun = selector => readSlowly('diff', selector, `dry run ${selector}`, status().data?.records);

/** @param {TakenBack} result @param {Word[]} words */
function describe(result, words) {
  if (!result.changed) return h('p.notice.warn', {}, 'Nothing was taken back.');
  return [
    leavesSome(result) ? h('p.notice.warn', {}, 'Only a part was taken back.') : doneNotice(words),
    result.undo_command && h('p', {}, 'To undo this: ', commandLine(result.undo_command)),
  ];
}

/** @param {string} label @param {string[]} selector */
export const takeBackButton = (label, selector) =>
  h('button.button', { onclick: () => update(state, { open: String(selector) }) }, label);

/** @param {string[]} selector */
export function takeBackForm(selector) {
  if (state.open !== String(selector)) return null;

  const { data, error } = /** @type {Reply<TakenBack>} */ (readDryRun(selector));
  if (!data) return failure(error);

  const files = data.files.map(one => pick(one, ['file', 'change', 'added', 'removed']));
  const seen = { read: ['diff', ...selector], data: { files, tasks: data.tasks, facts: data.facts } };
  const action = { place: 'file', words: ['revert', ...selector], seen, done: forgetTakeBack, describe };
  return h(
    'div.attention',
    {},
    h('b', {}, takesSome(data) ? 'Dry run: nothing has changed yet.' : 'There is nothing to take back.'),
    h('ul', {}, planRows(data)),
    takesSome(data) && button('Take back', action),
  );
}
