// One fact: its value and the ways to change it, its conflict, and its history. Also the form for a new fact.

import { button, outcome, withArguments } from './actions.js';
import { go } from './address.js';
import { answers } from './answers.js';
import { h } from './dom.js';
import { canSave, discardForm, disputes, editedInput, editForm } from './edit_form.js';
import { evidence } from './evidence.js';
import { bound, discard, draft, field } from './fields.js';
import { block, failure, group, href, more, sheet, text, time, who } from './parts.js';
import { seenFact } from './seen.js';
import { read, update } from './store.js';
import { cases } from './workspace.js';

const place = 'sheet';
const lengths = { history: 20 };

/** @typedef {{entity: string, attribute: string, seen: Seen}} Subject */

/** @param {Subject} subject @param {string} kind @param {{value?: string | null, link?: boolean}} written
 * @param {Word[]} options */
function write({ entity, attribute, seen }, kind, { value, link } = {}, options = []) {
  const args = kind === 'unset' ? [entity, attribute] : [entity, attribute, { text: value ?? '' }];
  return { place, words: ['fact', kind, ...withArguments(args, link ? ['--link', ...options] : options)], seen };
}

/** @param {Subject} subject @param {Item | undefined} item */
function valueForm(subject, item) {
  const name = `fact ${subject.entity}\n${subject.attribute}`;
  const form = editForm(name, { value: item?.value ?? '' });
  const save = {
    ...write(subject, 'set', { ...item, value: form.typed.value ?? form.saved.value }),
    done: () => discardForm(name),
  };
  return [
    field('Value', h('textarea', { ...editedInput(form, 'value'), required: true })),
    disputes(form, { value: 'Value' }),
    button('Save', save, { id: 'save', disabled: !canSave(form) }),
    item && button('Remove the value', write(subject, 'unset')),
  ];
}

/** @param {Subject} subject @param {Item[]} members */
function membersForm(subject, members) {
  const name = `member ${subject.entity}\n${subject.attribute}`;
  const form = draft(name);
  const link = members.every(item => item.link);
  const add = { ...write(subject, 'add', { value: form.value || 'VALUE', link }), done: () => discard(name) };
  const input = h('input', { ...bound(form, 'value'), 'aria-label': 'New member', required: true });
  return [
    members.map(item =>
      button(h('span', {}, 'Remove ', text(item.value ?? '', 80)), write(subject, 'remove', item), {
        key: item.value ?? '',
      }),
    ),
    button('Add', add, { input }),
  ];
}

/** @param {Fact} fact */
function conflict({ entity, attribute }) {
  /** @param {Case} item */
  const isOfFact = item => item.kind === 'conflict' && item.subject === entity && item.evidence.attribute === attribute;
  const one = cases().find(isOfFact) ?? read('pending', ['--limit=0']).data?.cases.find(isOfFact);
  return one && [group('In conflict'), evidence(one), answers(one, false, () => {}, place)];
}

/** @param {Subject} subject */
function presentValue(subject) {
  const { entity, attribute } = subject;
  const isOfStrata = /^(#\d|strata:|file:)/.test(entity);
  const { data, error } = isOfStrata ? {} : read('fact get', ['--', entity, attribute]);
  const fact = error ? undefined : data;
  if (fact?.pending) return conflict(fact);
  if (!fact && error?.code !== 'not_found') return failure(error);

  const members = fact?.items.filter(item => item.kind === 'member') ?? [];
  const value = fact?.items.find(item => item.kind === 'value');
  return h('div.decide', {}, members.length > 0 ? membersForm(subject, members) : valueForm(subject, value));
}

/** `--expect` is checked under the log's lock, so it also decides a race with an agent.
 * @param {Subject} subject @param {Change} old @param {Change | undefined} now */
function restoring(subject, old, now) {
  const replacesValue = old.kind !== 'add' && now?.kind === 'set';
  return write(subject, old.kind, old, replacesValue ? ['--expect', { text: now.value ?? '' }] : []);
}

/** @param {Subject} subject @param {Change} change @param {Change | undefined} now */
const version = (subject, change, now) =>
  h(
    'div.decide',
    { key: change.id },
    h(
      'p.soft',
      {},
      `${change.kind} by `,
      who(change.agent, change.replica),
      ', ',
      time(change.time),
      change.current && h('b', {}, ' · current'),
    ),
    change.value && block(change.value),
    !change.current &&
      ['set', 'unset', 'add'].includes(change.kind) &&
      button('Restore', restoring(subject, change, now)),
  );

/** @param {string} entity @param {string} attribute */
export function factSheet(entity, attribute) {
  const words = [`--limit=${lengths.history}`, '--', entity, attribute];
  const { data, error } = read('history', words, `history ${entity}\n${attribute}`);
  const subject = { entity, attribute, seen: seenFact(entity, attribute, data?.events ?? []) };
  const now = data?.events.find(change => change.current);
  const newestFirst = data?.events.toSorted((a, b) => b.time.localeCompare(a.time));
  return sheet(
    'Fact',
    [text(entity), ' ', text(attribute)],
    failure(error),
    data && presentValue(subject),
    group('History'),
    newestFirst?.map(change => version(subject, change, now)),
    data?.more && more('Earlier', () => update(lengths, { history: lengths.history * 2 })),
    outcome(place),
  );
}

/** It replaces no value that the operator has not seen. */
export function newFactSheet() {
  const form = draft('new fact');
  const { entity = '', attribute = '', value = '' } = form;
  const args = [entity.trim() || 'ENTITY', attribute.trim() || 'ATTRIBUTE', { text: value || 'VALUE' }];
  const words = ['fact', 'set', ...withArguments(args, ['--expect-absent'])];
  function done() {
    discard('new fact');
    go(href({ fact: entity.trim(), attribute: attribute.trim() }));
  }

  /** @param {string} name */
  const props = name => ({ ...bound(form, name), form: 'save', required: true });
  return sheet(
    'Fact',
    'Set a fact',
    field('Entity', h('input', { ...props('entity'), placeholder: 'api', autofocus: true })),
    field('Attribute', h('input', { ...props('attribute'), placeholder: 'port' })),
    field('Value', h('textarea', props('value'))),
    button('Set', { place, words, seen: null, done }, { id: 'save' }),
    outcome(place),
  );
}
