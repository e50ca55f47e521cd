// The steps of a diagnosis: a button for each that the dashboard may run, and else the command to copy.

import { button, commandLine } from './actions.js';
import { h } from './dom.js';
import { bound, discard, draft } from './fields.js';
import { capital, href, text, withCode } from './parts.js';
import { seenTask } from './seen.js';
import { read } from './store.js';
import { beforeCancel } from './task_dependencies.js';

/** The commands of steps that the server runs. */
const ACTIONS = 'accept add assign budget cancel dep landing reject release reopen reply resume update'.split(' ');
/** @type {Map<string, string>} */
const PLACEHOLDERS = new Map([
  ['TEXT', 'Your text'],
  ['TITLE', 'Title'],
  ['AMOUNT', 'New total limit'],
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

/** The limit of the whole budget, not one for some agents or tasks.
 * @param {string} name */
function presentLimit(name) {
  const budget = read('budget').data?.budgets.find(one => one.name === name && !one.agents && !one.tasks);
  if (!budget) return null;

  const period = budget.per === 'total' ? '' : ` per ${budget.per}`;
  return text(` (now ${budget.limit} ${budget.unit}${period})`);
}

/** @param {string[]} argv @param {string} label @param {Record<string, string>} form */
function stepInput(argv, label, form) {
  const props = { ...bound(form, 'text'), required: true };
  if (argv[0] !== 'budget') return h('input', { ...props, 'aria-label': label, placeholder: label });

  // An amount could be taken for an increase, so its label stays in view.
  return h('label', {}, h('span', {}, label, presentLimit(argv[2])), h('input', props));
}

/** @param {Diagnosis} diagnosis @param {NextStep} step @param {number} number Its key. @param {StepOptions} options */
function stepButton(diagnosis, step, number, { place, disabled, done }) {
  const argv = step.argv ?? [];
  const form = draft(step.command);
  const blank = argv.findLastIndex(word => PLACEHOLDERS.has(word));
  const label = PLACEHOLDERS.get(argv[blank]);
  const input = label && stepInput(argv, label, form);
  const words = argv.map((word, index) => (index === blank && form.text ? { text: form.text } : word));

  function succeeded() {
    discard(step.command);
    done?.();
  }

  const key = h('kbd', { 'aria-hidden': true }, number);
  // A step's command works in other states too.
  const seen = seenTask(diagnosis.seq, { diagnosis: { cause: diagnosis.cause } });
  const action = { place, words, seen, done: succeeded };
  return button([key, h('span', {}, labelOf(step))], action, { input, disabled, ...beforeCancel(argv) });
}

/** @param {Diagnosis} diagnosis @param {StepOptions} options */
export function stepList(diagnosis, options) {
  const { steps } = diagnosis;
  const buttons = steps.filter(step => !needsTerminal(step));
  const views = steps.map(step =>
    needsTerminal(step) ? terminalStep(step) : stepButton(diagnosis, step, buttons.indexOf(step) + 1, options),
  );
  return steps.length > 0 && h('div.decide', { id: `${options.place}-answers` }, views);
}
