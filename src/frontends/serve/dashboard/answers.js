// The answers to a case. Their commands come from `strata pending`; the page only fills in texts.

import { button } from './actions.js';
import { h } from './dom.js';
import { bound, discard, draft, field } from './fields.js';
import { text } from './parts.js';
import { authorName } from './people.js';
import { seenCase } from './seen.js';
import { terminalStep } from './steps.js';
import { beforeCancel } from './task_dependencies.js';

/** Where a button needs other words than a terminal. @type {Record<string, string>} */
const LABELS = {
  'conflict value': 'Write',
  'failed give': 'Give to',
  'failed cancel': 'Cancel the task',
};

/** @param {Answer} answer @param {string} typed @returns {Word[]} */
export function wordsOf({ argv, input }, typed) {
  return argv.map((word, index) => {
    if (index !== input?.index || !typed) return word;
    return input.reads_files ? { text: typed } : typed;
  });
}

/** A long text, or one that several answers need, has a field above the buttons.
 * @param {Case} one */
function sharedLabel(one) {
  const labels = one.answers.flatMap(answer => answer.input?.label ?? []);
  return labels.find((label, index) => ['review', 'question'].includes(one.kind) || labels.indexOf(label) < index);
}

/** The machine of a version. If a rival is from there too, the author tells them apart.
 * @param {Item} item @param {Item[]} items */
export function ownerOf(item, items) {
  /** @type {((one: Item) => string)[]} */
  const namings = [one => one.replica, authorName, one => `${authorName(one)} on ${one.replica}`];
  const distinct = namings.find(
    name => name(item) && items.every(other => other === item || name(other) !== name(item)),
  );
  return distinct?.(item);
}

/** @param {Case} one @param {Answer} answer @param {number} index */
function labelOf(one, answer, index) {
  const { items = [] } = one.evidence;
  const owner = one.kind === 'conflict' && items[index] && ownerOf(items[index], items);
  if (owner) return h('span', {}, 'Take ', text(owner), '’s value');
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
    const words = wordsOf(answer, form[label] ?? '');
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
    const undo = answer.undo ? { words: answer.undo.argv, seen: null } : undefined;
    return button(
      [h('kbd', { 'aria-hidden': true }, index + 1), labelOf(one, answer, index)],
      { place, words, seen: seenCase(one), undo, done },
      {
        ...beforeCancel(answer.argv),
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
    shared && field(shared, h('textarea', { ...bound(form, shared), required: true })),
    one.answers.map(choice),
    one.kind === 'doubt' && h('p.soft', {}, 'You cannot take this answer back: agents act on it immediately.'),
  );
}
