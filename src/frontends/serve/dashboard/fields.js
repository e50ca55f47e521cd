// Inputs that keep what a person types in an object, so that it survives every update.

import { h } from './dom.js';
import { update } from './store.js';

/** The props that tie an input to `form[name]`.
 * @param {Record<string, string>} form @param {string} name @returns {Props} */
export const bound = (form, name, initial = '') => ({
  value: form[name] ?? initial,
  oninput: event => update(form, { [name]: event.target.value }),
  dir: 'auto',
  autocomplete: 'off',
});

/** @param {string} label @param {Tag} input */
export const field = (label, input) => h('label.field', {}, h('span', {}, label), input);

/** @param {string} label @param {Props} props */
export const search = (label, props) =>
  h('input', { type: 'search', placeholder: label, 'aria-label': label, ...props });

/** @param {string} label @param {Props} props @param {string[][]} options Values, each with its label if that differs. */
export const select = (label, props, options) =>
  h(
    'select',
    { 'aria-label': label, ...props },
    options.map(([value, shown]) => h('option', { key: value, value }, shown ?? value)),
  );

/** @type {Map<string, Record<string, string>>} */
const drafts = new Map();

/** What a person has typed about a subject, and not sent yet.
 * @param {string} subject */
export function draft(subject) {
  const form = drafts.get(subject) ?? {};
  drafts.set(subject, form);
  return form;
}

/** @param {string} subject */
export const discard = subject => drafts.delete(subject);
