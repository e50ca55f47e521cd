// What an agent said and ran in one attempt, or what its check printed.
// Only one page of `strata output` is shown at a time, so the length of a transcript does not matter.

import { command } from './actions.js';
import { find, h } from './dom.js';
import { markdown } from './markdown.js';
import { failure, more, text, withoutColours } from './parts.js';
import { read, readOnce, update } from './store.js';

/** @type {Record<string, string>} */
const LABELS = { brief: 'Prompt', says: 'Agent', runs: 'Runs', result: 'Result', error: 'Error', check: 'Check' };
const FOLDED = ['brief', 'result'];

const state = {
  subject: '',
  /** Where each page after the first begins, up to the one that is shown. @type {number[]} */
  cursors: [],
};

/** @param {string[]} words @param {number[]} cursors */
const ofPage = (words, cursors) => (cursors.length > 0 ? [`--from=${cursors.at(-1)}`, ...words] : words);

/** @param {number[]} cursors */
function turnTo(cursors) {
  update(state, { cursors });
  find('dialog > div')?.focus();
  find('dialog > div')?.scrollTo(0, 0);
}

/** The check's output follows a transcript on pages of its own. Here it has its own tab instead.
 * @param {string[]} words @param {Reads['output']} page */
const isPastAgent = (words, page) => !words.includes('--check') && page.steps[0]?.kind === 'check';

/** A cursor cannot be guessed, so this reads all pages on the way.
 * @param {string[]} words */
async function turnToEnd(words) {
  const before = state.cursors;
  const cursors = [...before];
  for (;;) {
    const { data } = await readOnce('output', ofPage(words, cursors));
    if (state.cursors !== before) return;
    if (data && isPastAgent(words, data)) return turnTo(cursors.slice(0, -1));
    if (!data?.more) return turnTo(cursors);
    cursors.push(data.next);
  }
}

/** @param {Step[]} steps */
function joined(steps) {
  /** @type {Step[]} */
  const whole = [];
  for (const step of steps) {
    const last = whole.at(-1);
    if (last && step.continues) last.text += step.text;
    else whole.push({ ...step });
  }
  return whole;
}

/** @param {Step} step */
function stepView({ kind, text: raw }) {
  const shown = withoutColours(raw);
  const label = LABELS[kind] && h('b.soft', {}, LABELS[kind]);
  const body = kind === 'says' ? markdown(shown) : h('pre', {}, shown);
  if (!FOLDED.includes(kind)) return h('li', { class: kind }, label, body);

  const summary = h('summary.cut', {}, label, ' ', text(shown.split('\n', 1)[0], 120));
  return h('li', { class: kind }, h('details', {}, summary, body));
}

/** @param {string[]} words @param {Reads['output']} page */
function pager(words, page) {
  const { cursors } = state;
  const later = page.more && read('output', ofPage(words, [page.next])).data;
  const hasLater = later && !isPastAgent(words, later);
  return (
    (cursors.length > 0 || hasLater) &&
    h(
      'div.holds',
      {},
      h('span.soft', {}, `Page ${cursors.length + 1}`),
      cursors.length > 0 && more('Earlier', () => turnTo(cursors.slice(0, -1))),
      hasLater && [more('Later', () => turnTo([...cursors, page.next])), more('The end', () => turnToEnd(words))],
    )
  );
}

/** @param {Attempt} attempt @param {boolean} onlyCheck */
export function transcriptView(attempt, onlyCheck) {
  const words = [attempt.task, '--attempt', String(attempt.attempt), ...(onlyCheck ? ['--check'] : [])];
  const subject = words.join(' ');
  if (state.subject !== subject) Object.assign(state, { subject, cursors: [] });

  const { data: page, error } = read('output', ofPage(words, state.cursors));
  if (!page) return failure(error);

  const nothing = onlyCheck ? 'No check has printed anything for this attempt.' : 'Nothing has been printed.';
  return [
    command(['output', ...words]),
    pager(words, page),
    h('ol.steps', { key: `page ${state.cursors.length}` }, joined(page.steps).map(stepView)),
    page.steps.length === 0 && h('p.soft', {}, nothing),
    pager(words, page),
    !onlyCheck && attempt.resume && [h('p.soft', {}, 'To resume the conversation:'), h('pre', {}, attempt.resume)],
  ];
}
