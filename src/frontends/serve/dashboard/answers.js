// The answers to a case. Their commands come from `strata pending`; the page only fills in texts.

import { button } from './actions.js';
import { splitCommon } from './common_lines.js';
import { h } from './dom.js';
import { isMerged } from './evidence.js';
import { bound, discard, draft, field } from './fields.js';
import { authorName, text } from './parts.js';
import { terminalStep } from './steps.js';

/** Where a button needs other words than a terminal. @type {Record<string, string>} */
const LABELS = {
  'overlap value': 'Save this text',
  'conflict value': 'Write',
  'failed give': 'Give to',
  'failed cancel': 'Cancel the task',
};

/** The editor of an overlap begins with all versions in it, and their common lines once.
 * @param {Case} one */
function firstText(one) {
  if (one.kind !== 'overlap') return '';
  const values = (one.evidence.items ?? []).flatMap(item => (isMerged(one, item) ? [] : (item.value ?? [])));
  const { before, middles, after } = splitCommon(values);
  return [...before, ...middles.flat(), ...after].join('\n');
}

/** @param {Answer} answer @param {string} typed @returns {Word[]} */
function wordsOf({ argv, input }, typed) {
  return argv.map((word, index) => {
    if (index !== input?.index || !typed) return word;
    return input.reads_files ? { text: typed } : typed;
  });
}

/** A long text, or one that several answers need, has a field above the buttons.
 * @param {Case} one */
function sharedLabel(one) {
  const labels = one.answers.flatMap(answer => answer.input?.label ?? []);
  return labels.find(
    (label, index) => ['overlap', 'review', 'question'].includes(one.kind) || labels.indexOf(label) < index,
  );
}

/** @param {Case} one @param {Answer} answer @param {number} index */
function labelOf(one, answer, index) {
  const item = one.kind !== 'removal' && one.evidence.items?.[index];
  if (item && isMerged(one, item)) return text(answer.label);
  // Two copies often use the same name. Then only the number tells the values apart.
  if (
    item &&
    item.agent &&
    one.evidence.items?.every(other => other === item || authorName(other) !== authorName(item))
  )
    return h('span', {}, 'Take ', text(authorName(item)), '’s');
  return LABELS[`${one.kind} ${answer.name}`] ?? text(answer.label);
}

/** @param {Case} one @param {boolean} disabled @param {() => void} answered
 * @param {'case' | 'sheet' | 'file'} place A task's sheet may show the case that is also open behind it. */
export function answers(one, disabled, answered, place = 'case') {
  const form = draft(one.id);
  const shared = sharedLabel(one);

  const sharedIsFilled = () =>
    /** @type {HTMLTextAreaElement} */ (document.querySelector(`#${place}-answers textarea`)).reportValidity();

  function done() {
    discard(one.id);
    answered();
  }

  /** @param {Answer} answer @param {number} index */
  function choice(answer, index) {
    if (answer.terminal) return terminalStep({ label: answer.label, command: answer.command });
    const label = answer.input?.label ?? '';
    const words = wordsOf(answer, form[label] ?? firstText(one));
    const input =
      label &&
      label !== shared &&
      h('input', {
        ...bound(form, label),
        'aria-label': label,
        placeholder: label,
        required: true,
        list: answer.name === 'give' && 'agent-names',
      });
    return button(
      [h('kbd', { 'aria-hidden': true }, index + 1), labelOf(one, answer, index)],
      { place, words, undo: answer.undo?.argv, done },
      {
        id: place === 'case' ? `answer-${answer.name}` : undefined,
        input,
        disabled,
        allowed: label === shared ? sharedIsFilled : undefined,
      },
    );
  }

  return h(
    'div.decide',
    { id: `${place}-answers` },
    shared && field(shared, h('textarea', { ...bound(form, shared, firstText(one)), required: true })),
    one.answers.map(choice),
    one.kind === 'doubt' && h('p.soft', {}, 'You cannot take this answer back: agents act on it immediately.'),
  );
}
