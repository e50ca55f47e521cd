// The steps of a diagnosis: a button for each that the dashboard may run, and else the command to copy.

import { button, commandLine } from './actions.js';
import { h } from './dom.js';
import { bound, discard, draft } from './fields.js';
import { capital, href, withCode } from './parts.js';

/** The commands of steps that the server runs. */
const ACTIONS = 'accept add assign budget cancel dep landing reject release reopen reply resume update'.split(' ');
/** @type {Map<string, string>} */
const PLACEHOLDERS = new Map([
  ['TEXT', 'Your text'],
  ['TITLE', 'Title'],
  ['AMOUNT', 'Amount'],
]);

/** Only a terminal can approve changes to guarded files.
 * @param {NextStep} step */
export const needsTerminal = ({ argv }) =>
  !argv || !ACTIONS.includes(argv[0]) || (argv[0] === 'accept' && argv.includes('--guarded'));

/** @param {NextStep} step */
const labelOf = step => withCode(capital(step.label));

/** Where the dashboard shows what the step's command would print.
 * @param {NextStep} step */
function addressOf({ argv = [] }) {
  if (argv[0] === 'show') return href({ task: argv[1] });
  return argv[0] === 'pending' ? '#needs' : undefined;
}

/** @param {NextStep} step */
export function terminalStep(step) {
  const address = addressOf(step);
  if (address) return h('a.link', { href: address }, labelOf(step));

  const label = h('p.choice', {}, h('span', {}, labelOf(step), h('span.soft', {}, ' (in a terminal)')));
  return h('div.action.by-hand', {}, label, commandLine(step.command));
}

/** @typedef {{place: 'case' | 'sheet', disabled?: boolean, done?: () => void}} StepOptions */

/** @param {NextStep} step @param {number} number Its key. @param {StepOptions} options */
function stepButton(step, number, { place, disabled, done }) {
  const argv = step.argv ?? [];
  const form = draft(step.command);
  const blank = argv.findLastIndex(word => PLACEHOLDERS.has(word));
  const label = PLACEHOLDERS.get(argv[blank]);
  const input =
    label && h('input', { ...bound(form, 'text'), 'aria-label': label, placeholder: label, required: true });
  const words = argv.map((word, index) => (index === blank && form.text ? { text: form.text } : word));

  function succeeded() {
    discard(step.command);
    done?.();
  }

  const key = h('kbd', { 'aria-hidden': true }, number);
  return button([key, h('span', {}, labelOf(step))], { place, words, done: succeeded }, { input, disabled });
}

/** @param {NextStep[]} steps @param {StepOptions} options */
export function stepList(steps, options) {
  const buttons = steps.filter(step => !needsTerminal(step));
  const views = steps.map(step =>
    needsTerminal(step) ? terminalStep(step) : stepButton(step, buttons.indexOf(step) + 1, options),
  );
  return steps.length > 0 && h('div.decide', { id: `${options.place}-answers` }, views);
}
