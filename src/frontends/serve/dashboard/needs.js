// "Needs you": the list of blocked machines, pending items and stalled tasks, and which one is open.

import { command, forget, GUARD_MS, outcome, refusalAt } from './actions.js';
import { answers } from './answers.js';
import { blockedMachines, blocksMachine, machineArticle, machineRow } from './blocked_machines.js';
import { conflictView } from './conflict.js';
import { find, h } from './dom.js';
import { evidence } from './evidence.js';
import { icon } from './icons.js';
import { age, count, failure, group, href, more, phone, section, taskLink, text, time, withCode } from './parts.js';
import { entryText } from './people.js';
import { blocksWork, isSameItem, stalledCount, stalledDetails, stalledItems, stalledRow } from './stalled.js';
import { stepList } from './steps.js';
import { draw, read, readOnce, update } from './store.js';
import {
  agents,
  cases,
  coordinatorIsElsewhere,
  limits,
  pending,
  stalled,
  status,
  taskOf,
  titleOf,
} from './workspace.js';

/** More items are read this many steps before the end of the list. */
const STEPS_AHEAD = 10;

/** @type {Record<string, string>} */
const KINDS = {
  conflict: 'Conflict',
  overlap: 'Conflict in a file',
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
  cycle: 'Dependency cycle',
  dependency: 'Unclear dependency',
  question: 'Question',
  stopped: 'Stopped worker',
  key: 'Duplicate key',
  recurring: 'Recurring task',
  landing: 'Merge queue paused',
  unlanded: 'Not landed',
  bypass: 'An agent moved the target branch',
  guarded: 'Guarded files',
  file: 'Shared file',
  deletion: 'Large removal',
  late: 'Refused result',
  replica: 'Replica',
  request: 'Pull request',
  quarantine: 'Ledger in quarantine',
};

const state = {
  /** An item stays open even if it is settled elsewhere. @type {Need | undefined} */
  open: undefined,
  /** The list does not change while the pointer moves over it. @type {Need[] | undefined} */
  frozen: undefined,
  thaw: 0,
  /** The case that this page has answered, until the list lacks it. @type {Need | undefined} */
  answered: undefined,
  /** Whether that answer was for all conflicts of its file. */
  answeredFile: false,
  /** Whether the open item has outlasted an answer. */
  persists: false,
  /** The id that a link asks for. */
  linked: '',
  /** While this timer runs, no answer counts. */
  guarded: 0,
};

/** @param {Need} one @returns {one is StalledItem} */
const isStalled = one => 'tasks' in one;

/** @param {Need} one @returns {one is MachineItem} */
const isMachine = one => 'machine' in one;

/** @param {Need} one */
const endsByItself = one => 'can_wait' in one;

/** The id of a conflict comes back with the next conflict of that value.
 * @param {Case} one */
const identity = one => `${one.id} ${one.since} ${one.evidence.exact_id}`;

/** @param {Need} one @param {Need | undefined} other */
function same(one, other) {
  if (other === undefined) return false;
  if (isMachine(one) || isMachine(other)) return one.id === other.id;
  if (isStalled(one)) return isStalled(other) && isSameItem(one, other);
  return !isStalled(other) && identity(one) === identity(other);
}

/** @param {Need | undefined} one @returns {one is Case} */
const hasSiblings = one => one !== undefined && 'whole_file' in one;

/** @param {Need} one @param {Need | undefined} other */
const inSameFile = (one, other) => hasSiblings(one) && hasSiblings(other) && one.subject === other.subject;

/** A file with several conflicts has one row, that of the first.
 * @param {Need[]} list */
const oncePerFile = list => list.filter(one => !hasSiblings(one) || one === list.find(other => inSameFile(one, other)));

/** @param {Need} one */
const isOpenRow = one => same(one, state.open) || inSameFile(one, state.open);

/** The order of the list. */
const RANKS = { blocksMachine: 0, blocksWork: 1, canWait: 2, endsByItself: 3 };

/** @param {Need} one */
function rankOf(one) {
  if (isStalled(one)) return blocksWork(one) ? RANKS.blocksWork : RANKS.canWait;
  if (endsByItself(one)) return RANKS.endsByItself;
  if (isMachine(one) || blocksMachine(one)) return RANKS.blocksMachine;
  return one.blocking ? RANKS.blocksWork : RANKS.canWait;
}

/** @param {Need} one */
const isBlocking = one => rankOf(one) <= RANKS.blocksWork;

/** @returns {Need[]} */
const needs = () => [...blockedMachines(), ...cases(), ...stalledItems()].sort((a, b) => rankOf(a) - rankOf(b));

/** The pending items and stalled tasks beyond the limit of the list. */
function unlistedCount() {
  const { data } = pending();
  return (data?.total ?? 0) + (data?.stalled?.count ?? 0) - cases().length - sizeOf(stalledItems());
}

export const hasBlockedMachine = () => needs().some(one => rankOf(one) === RANKS.blocksMachine);

export const needsCount = () => sizeOf(needs().filter(one => !endsByItself(one))) + unlistedCount();

/** @param {Need} one */
const isAnswered = one => same(one, state.answered) || (state.answeredFile && inSameFile(one, state.answered));

const unanswered = () => needs().filter(one => !isAnswered(one));

function guard() {
  clearTimeout(state.guarded);
  state.guarded = setTimeout(() => update(state, { guarded: 0 }), GUARD_MS);
}

/** @param {Need | undefined} one */
function choose(one) {
  if (phone.matches) guard();
  if (refusalAt('case')) forget('case');
  update(state, { open: one, persists: false });
  find('.case-row[aria-expanded=true]')?.focus();
}

/** @param {string} id */
export const showCase = id => update(state, { linked: id });

/** Unless the last request for more is still on its way. */
const readMore = () => update(limits, { cases: Math.max(limits.cases, 2 * cases().length, 2 * stalled().length) });

/** @param {number} by */
export function stepCase(by) {
  const list = oncePerFile(unanswered());
  const index = Math.max(0, list.findIndex(isOpenRow) + by);
  if (index >= list.length - STEPS_AHEAD && unlistedCount() > 0) readMore();

  const next = list[index];
  if (next) choose(next);
}

/** @param {Case | StalledItem} one */
async function stillNeedsYou(one) {
  if (!isStalled(one)) return same(one, (await readOnce('pending', ['--', one.id])).data?.case ?? undefined);

  const [{ seq, cause }] = one.tasks;
  return (await readOnce('show', ['--', String(seq)])).data?.diagnosis?.cause === cause;
}

/** An answer may succeed and leave the cause, as a limit that is still too low does. Then its item comes back.
 * @param {Case | StalledItem} one */
async function moveOn(one, answeredFile = false) {
  const index = needs().findIndex(other => same(other, one));
  Object.assign(state, { answered: one, answeredFile, frozen: undefined });
  guard();
  choose(phone.matches ? undefined : unanswered()[index]);

  if (!(await stillNeedsYou(one)) || state.answered !== one) return;
  state.answered = undefined;
  guard();
  choose(one);
  update(state, { persists: true });
}

/** Brings the open case up to date with the list. */
function follow() {
  if (!pending().data) return;
  if (!state.guarded && !needs().some(one => same(one, state.answered))) state.answered = undefined;
  const list = unanswered();
  const current = list.find(one => one.id === state.linked) ?? list.find(one => same(one, state.open));
  if (current && !same(current, state.open)) state.persists = false;
  state.open = current ?? state.open;
  state.linked = '';
  if (state.open || phone.matches || list.every(endsByItself)) return;
  state.open = list[0];
  guard();
}

/** @param {Need} one @param {View} news What has become of it. @param {Case | null} [newer] */
function settled(one, news, newer) {
  const refused = refusalAt('case');
  const late = refused && refused.code !== 'outcome_unknown';
  const over = late ? 'Your answer came too late. ' : 'This no longer needs you. ';
  return h(
    'div.notice.settled',
    { role: 'status', key: one.id },
    icon(newer?.kind ?? 'done'),
    h(
      'p',
      {},
      h('b', {}, newer ? 'The values have changed. ' : over),
      newer && late && 'Your answer did not count.',
      news,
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
      h('b', {}, 'Blocks'),
      taskLink({ seq: first.id, title: first.title }),
      rest > 0 && h('a.link', { href: href({ chain: taskOf(one) }) }, `and ${count(rest, 'more task')}`),
    )
  );
}

/** Why the last answer has not settled the open item. */
function setback() {
  const persists =
    state.persists && h('p.notice.warn', { role: 'status' }, 'The command ran, but this still needs you.');
  return failure(refusalAt('case')) ?? persists;
}

/** @param {StalledItem} one */
function stalledArticle(one) {
  const [first] = one.tasks;
  // As a case can, it may leave the list because others have moved in front of it.
  const isListed = stalledItems().some(other => same(other, one));
  const task = isListed ? undefined : read('show', ['--', String(first.seq)]).data;
  const gone = task && task.diagnosis?.cause !== first.cause;
  const steps = stepList(first, { place: 'case', disabled: state.guarded !== 0, done: () => moveOn(one) });
  return h(
    'article',
    { key: one.id, 'aria-label': 'Stalled task' },
    stalledDetails(one),
    gone ? settled(one, text(`Task ${task.seq} is now ${task.state}.`)) : [steps, setback()],
  );
}

/** @param {Case} one @param {View} ending What has become of it, if it is gone. */
function conflictArticle(one, ending) {
  const siblings = cases().filter(other => inSameFile(other, one));
  const index = Math.max(
    0,
    siblings.findIndex(other => other.id === one.id),
  );
  function next() {
    const hasUnlisted = siblings.length < (one.whole_file?.count ?? 0);
    if (hasUnlisted) readMore();
    if (index + 1 < siblings.length || !hasUnlisted) choose(siblings[(index + 1) % siblings.length]);
  }

  const disabled = state.guarded !== 0;
  const view = conflictView(one, {
    place: 'case',
    disabled,
    done: isForFile => moveOn(one, isForFile),
    index,
    next,
    ending,
  });
  return [view, !ending && setback()];
}

/** @param {Need} one */
function article(one) {
  if (isStalled(one)) return stalledArticle(one);
  if (isMachine(one)) return machineArticle(one, !needs().some(other => same(other, one)) && settled(one, null));

  // A case can also leave the list because others have moved in front of it.
  const fate = cases().some(other => same(other, one)) ? undefined : read('pending', ['--', one.id]).data;
  const gone = fate && !same(one, fate.case ?? undefined);
  const news = fate?.settled && [text(entryText(fate.settled)), ', ', time(fate.settled.time)];
  const ending = gone && settled(one, news, fate.case);
  if (one.kind === 'overlap') return conflictArticle(one, ending);

  return h(
    'article',
    { key: one.id, 'aria-label': 'Pending item' },
    h(
      'header',
      {},
      h('p.kind', {}, icon(one.kind), KINDS[one.kind], h('span.soft', {}, '· since ', time(one.since))),
      h('h3', {}, text(titleOf(one))),
      h('p.meanwhile', {}, withCode(one.meanwhile)),
    ),
    heldUp(one),
    evidence(one),
    ending || [answers(one, state.guarded !== 0, () => moveOn(one)), setback()],
  );
}

/** @param {Case} one */
const pendingRow = one => [
  icon(one.kind),
  h(
    'span.clamp',
    {},
    text(one.whole_file ? `${one.subject} has ${count(one.whole_file.count, 'conflict')}` : titleOf(one)),
  ),
  h('span.soft', {}, age(one.since)),
  h(
    'span.soft.below',
    {},
    KINDS[one.kind],
    one.holds_up.count > 0 && [' · ', h('b', {}, `blocks ${count(one.holds_up.count, 'task')}`)],
  ),
];

/** @param {Need} one */
function rowContent(one) {
  if (isMachine(one)) return machineRow(one, phone.matches && isOpenRow(one));
  return isStalled(one) ? stalledRow(one) : pendingRow(one);
}

/** @param {Need} one */
function row(one) {
  const open = isOpenRow(one);
  const onclick = () => choose(open && phone.matches ? undefined : one);
  return h(
    'li',
    { key: one.id },
    h('button.case-row', { 'aria-expanded': String(open), onclick }, rowContent(one)),
    open && phone.matches && article(state.open ?? one),
  );
}

/** @param {string} title @param {string} advice @param {string[]} words */
const note = (title, advice, words) => h('div.calm', {}, h('b', {}, title), h('p.soft', {}, advice), command(words));

/** In place of an empty list. */
function calm() {
  if (coordinatorIsElsewhere()) {
    const advice = 'Agents take tasks on the coordinator, and more may be pending there. To find it:';
    return note('Nothing needs you on this replica.', advice, ['coordinator', 'show']);
  }

  const { run, tasks } = status().data ?? {};
  const someoneWorks = run?.active || agents().some(one => one.state === 'alive');
  if (tasks?.ready && !someoneWorks) {
    const title = `No agent is active here, and ${count(tasks.ready, 'task')} could start.`;
    return note(title, 'Start your agents, or an unattended run:', ['run', 'CLIENT']);
  }

  const [advice, words] = read('agent list').data?.agents.length
    ? ['The title of this tab counts new items. To be notified elsewhere:', ['help', 'notify']]
    : ['Questions, approvals, failures and conflicts will appear here. To connect your agents:', ['init', '--agents']];
  return note('Nothing needs you.', advice, words);
}

function freeze() {
  state.frozen ??= unanswered();
  clearTimeout(state.thaw);
  state.thaw = setTimeout(() => update(state, { frozen: undefined }), GUARD_MS);
}

/** As in the tab, each stalled task counts.
 * @param {Need[]} part */
const sizeOf = part => part.reduce((sum, one) => sum + (isStalled(one) ? stalledCount(one) : 1), 0);

function list() {
  const shown = [...(state.frozen ?? unanswered())];
  if (state.open && phone.matches && !shown.some(one => same(one, state.open))) shown.unshift(state.open);
  // Which group the unlisted items belong to is unknown, so no number would be true.
  const isWhole = unlistedCount() <= 0;
  /** @param {string} title @param {Need[]} part */
  const rows = (title, part) =>
    part.length > 0 && [group(title, isWhole ? sizeOf(part) : undefined), h('ul', {}, oncePerFile(part).map(row))];
  return shown.length === 0
    ? calm()
    : h(
        'div.cases',
        { onmousemove: freeze },
        rows('Blocking work', shown.filter(isBlocking)),
        rows(
          'Can wait',
          shown.filter(one => !isBlocking(one)),
        ),
      );
}

export function needsSection() {
  follow();
  const { data, error } = pending();
  const rest = unlistedCount();
  const receipt = !(state.open && refusalAt('case')) && outcome('case', state.guarded !== 0);
  const beside = !phone.matches && state.open;
  return [
    section(
      { id: 'needs', title: 'Needs you' },
      failure(error),
      !beside && receipt,
      data && list(),
      rest > 0 && more(count(rest, 'more item'), readMore),
    ),
    beside && h('div', { id: 'case' }, article(beside), receipt),
  ];
}

phone.addEventListener('change', draw);
