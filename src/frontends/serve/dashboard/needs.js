// "Needs you": the list of cases, and which one is open.

import { command, forget, outcome, refusalAt } from './actions.js';
import { answers } from './answers.js';
import { find, h } from './dom.js';
import { evidence } from './evidence.js';
import { icon } from './icons.js';
import { age, count, failure, group, href, more, phone, section, taskLink, text, time } from './parts.js';
import { draw, read, update } from './store.js';
import { cases, limits, pending, taskOf, titleOf } from './workspace.js';

/** A click must not answer a case that has just appeared under the pointer. */
const GUARD_MS = 700;

/** @type {Record<string, string>} */
const KINDS = {
  conflict: 'Two values',
  overlap: 'Overlap',
  doubt: 'Operation in doubt',
  approval: 'Approval',
  failed: 'Failed task',
  review: 'Review',
  silent: 'Silent agent',
  removal: 'Removed lines',
  budget: 'Budget',
  cost: 'Unknown cost',
  command: 'Failed command',
  storage: 'Storage',
  coordinator: 'Coordinator',
  cluster: 'Cluster',
  cycle: 'Cycle of tasks',
  dependency: 'Unclear dependency',
  question: 'Question',
  stopped: 'Stopped worker',
  recurring: 'Recurring task',
  landing: 'Landing is held',
  unlanded: 'Not landed',
  bypass: 'An agent moved the target',
  guarded: 'Guarded files',
  file: 'Shared file',
  request: 'Pull request',
  quarantine: 'Ledger in quarantine',
};

const state = {
  /** It stays open even if it is settled elsewhere. @type {Case | undefined} */
  open: undefined,
  /** The list does not change while the pointer moves over it. @type {Case[] | undefined} */
  frozen: undefined,
  thaw: 0,
  /** The case that this page has answered, until the list lacks it. @type {Case | undefined} */
  answered: undefined,
  /** The id that a link asks for. */
  linked: '',
  /** While this timer runs, no answer counts. */
  guarded: 0,
};

/** The id of a conflict comes back with the next conflict of that value.
 * @param {Case} one @param {Case | undefined} other */
const same = (one, other) =>
  one.id === other?.id && one.since === other.since && one.evidence.exact_id === other.evidence.exact_id;

const unanswered = () => cases().filter(one => !same(one, state.answered));

function guard() {
  clearTimeout(state.guarded);
  state.guarded = setTimeout(() => update(state, { guarded: 0 }), GUARD_MS);
}

/** @param {Case | undefined} one */
function choose(one) {
  if (phone.matches) guard();
  if (refusalAt('case')) forget('case');
  update(state, { open: one });
  find('.case-row[aria-expanded=true]')?.focus();
}

/** @param {string} id */
export const showCase = id => update(state, { linked: id });

/** @param {number} by */
export function stepCase(by) {
  const list = unanswered();
  const next = list[Math.max(0, list.findIndex(one => same(one, state.open)) + by)];
  if (next) choose(next);
}

/** @param {Case} one */
function moveOn(one) {
  const index = cases().findIndex(other => same(other, one));
  Object.assign(state, { answered: one, frozen: undefined });
  guard();
  choose(phone.matches ? undefined : unanswered()[index]);
}

/** Brings the open case up to date with the list. */
function follow() {
  if (!pending().data) return;
  if (!state.guarded && !cases().some(one => same(one, state.answered))) state.answered = undefined;
  const list = unanswered();
  const current = list.find(one => one.id === state.linked) ?? list.find(one => same(one, state.open));
  state.open = current ?? state.open;
  state.linked = '';
  if (state.open || phone.matches || list.length === 0) return;
  state.open = list[0];
  guard();
}

/** @param {Case} one @param {Reads['pending']} fate */
function settled(one, { settled: entry, case: newer }) {
  const refused = refusalAt('case');
  const late = refused && refused.code !== 'outcome_unknown';
  const over = late ? 'Your answer came too late. ' : 'This no longer waits for you. ';
  return h(
    'div.notice.settled',
    { role: 'status', key: one.id },
    icon(newer?.kind ?? 'done'),
    h(
      'p',
      {},
      h('b', {}, newer ? 'The values have changed. ' : over),
      newer && late && 'Your answer did not count.',
      entry && [text(entry.text), ', ', time(entry.time)],
    ),
    more(newer ? 'Show them' : 'Next', () => choose(newer ?? undefined)),
  );
}

/** @param {Case} one */
function heldUp(one) {
  const [first] = one.holds_up.tasks;
  const rest = one.holds_up.count - 1;
  return (
    first &&
    h(
      'p.holds',
      {},
      h('b', {}, 'Holds up'),
      taskLink({ seq: first.id, title: first.title }),
      rest > 0 && h('a.link', { href: href({ chain: taskOf(one) }) }, `and ${count(rest, 'more task')}`),
    )
  );
}

/** @param {Case} one */
function article(one) {
  // A case can also leave the list because others have moved in front of it.
  const fate = cases().some(other => same(other, one)) ? undefined : read('pending', ['--', one.id]).data;
  const gone = fate && !same(one, fate.case ?? undefined);
  return h(
    'article',
    { key: one.id, 'aria-label': 'Case' },
    h(
      'header',
      {},
      h('p.kind', {}, icon(one.kind), KINDS[one.kind], h('span.soft', {}, '· since ', time(one.since))),
      h('h3', {}, text(titleOf(one))),
      h('p.meanwhile', {}, text(one.meanwhile)),
    ),
    heldUp(one),
    evidence(one),
    gone ? settled(one, fate) : [answers(one, state.guarded !== 0, () => moveOn(one)), failure(refusalAt('case'))],
  );
}

/** @param {Case} one */
function row(one) {
  const open = same(one, state.open);
  const onclick = () => choose(open && phone.matches ? undefined : one);
  return h(
    'li',
    { key: one.id },
    h(
      'button.case-row',
      { 'aria-expanded': String(open), onclick },
      icon(one.kind),
      h('span.clamp', {}, text(titleOf(one))),
      h('span.soft', {}, age(one.since)),
      h(
        'span.soft.below',
        {},
        KINDS[one.kind],
        one.holds_up.count > 0 && [' · ', h('b', {}, `holds up ${count(one.holds_up.count, 'task')}`)],
      ),
    ),
    open && phone.matches && article(one),
  );
}

function calm() {
  const [advice, words] = read('agent list').data?.agents.length
    ? ['The title of this tab counts new cases. To hear of them elsewhere:', ['help', 'notify']]
    : ['Conflicts, doubts, approvals and failures will appear here. To connect your agents:', ['init', '--agents']];
  return h('div.calm', {}, h('b', {}, 'Nothing waits for you.'), h('p.soft', {}, advice), command(words));
}

function freeze() {
  state.frozen ??= unanswered();
  clearTimeout(state.thaw);
  state.thaw = setTimeout(() => update(state, { frozen: undefined }), GUARD_MS);
}

function list() {
  const shown = [...(state.frozen ?? unanswered())];
  if (state.open && phone.matches && !shown.some(one => same(one, state.open))) shown.unshift(state.open);
  /** @param {string} title @param {Case[]} part */
  const rows = (title, part) => part.length > 0 && [group(title, part.length), h('ul', {}, part.map(row))];
  return shown.length === 0
    ? calm()
    : h(
        'div.cases',
        { onmousemove: freeze },
        rows(
          'Work waits',
          shown.filter(one => one.blocking),
        ),
        rows(
          'Can wait',
          shown.filter(one => !one.blocking),
        ),
      );
}

export function needsSection() {
  follow();
  const { data, error } = pending();
  const rest = data ? data.total - data.cases.length : 0;
  const receipt = !(state.open && refusalAt('case')) && outcome('case', state.guarded !== 0);
  const beside = !phone.matches && state.open;
  return [
    section(
      { id: 'needs', title: 'Needs you' },
      failure(error),
      !beside && receipt,
      data && list(),
      rest > 0 && more(count(rest, 'more case'), () => update(limits, { cases: limits.cases * 2 })),
    ),
    beside && h('div', { id: 'case' }, article(beside), receipt),
  ];
}

phone.addEventListener('change', draw);
