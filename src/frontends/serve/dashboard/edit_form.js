// A form that edits what others may change too. Its draft has only the fields that the operator has changed, each with
// the value from which they started. So a save leaves the other fields alone, and asks if the same one has changed.

import { h } from './dom.js';
import { bound, discard, draft } from './fields.js';
import { block, more } from './parts.js';
import { draw } from './store.js';

/** Each has texts by the names of the fields.
 * @typedef {object} EditForm
 * @property {Record<string, string>} saved What is stored now.
 * @property {Record<string, string>} typed
 * @property {Record<string, string>} bases What was stored when the operator began to type.
 */

/** @param {string} subject @param {Record<string, string>} saved @returns {EditForm} */
export const editForm = (subject, saved) => ({ saved, typed: draft(subject), bases: draft(`${subject} bases`) });

/** @param {string} subject */
export function discardForm(subject) {
  discard(subject);
  discard(`${subject} bases`);
}

/** @param {EditForm} form */
export const changedFields = ({ saved, typed }) => Object.keys(typed).filter(name => typed[name] !== saved[name]);

/** @param {EditForm} form */
const disputedFields = form => changedFields(form).filter(name => form.bases[name] !== form.saved[name]);

/** @param {EditForm} form */
export const canSave = form => changedFields(form).length > 0 && disputedFields(form).length === 0;

/** @param {EditForm} form @param {string} name */
function dropField({ typed, bases }, name) {
  delete typed[name];
  delete bases[name];
  draw();
}

/** @param {EditForm} form @param {string} name @param {string} value */
function type(form, name, value) {
  form.bases[name] ??= form.saved[name];
  form.typed[name] = value;
  if (value === form.bases[name]) dropField(form, name);
  else draw();
}

/** The props of a field's input. The form of its button has the id "save".
 * @param {EditForm} form @param {string} name @returns {Props} */
export const editedInput = (form, name) => ({
  ...bound(form.typed, name, form.saved[name]),
  oninput: event => type(form, name, event.target.value),
  form: 'save',
});

/** @param {EditForm} form @param {string} name @param {string} label */
function dispute(form, name, label) {
  function keepMine() {
    form.bases[name] = form.saved[name];
    draw();
  }

  return h(
    'div.attention',
    { role: 'alert', key: name },
    h('p', {}, h('b', {}, `“${label}” has changed since you began to edit it. `), 'It is now:'),
    block(form.saved[name] || '(empty)'),
    h(
      'p.holds',
      {},
      more('Keep my text', keepMine),
      more('Take the new text', () => dropField(form, name)),
    ),
  );
}

/** @param {EditForm} form @param {Record<string, string>} labels */
export const disputes = (form, labels) => disputedFields(form).map(name => dispute(form, name, labels[name]));
