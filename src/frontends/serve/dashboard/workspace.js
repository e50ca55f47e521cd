// The reads that several sections share.

import { readSlowly } from './slow_reads.js';
import { read } from './store.js';

/** How much of each list the page asks for. The board has room for the claims of a large fleet. */
export const limits = { cases: 30, board: 60 };

export const status = () => read('status');
export const pending = () => read('pending', [`--limit=${limits.cases}`], 'cases');
export const cases = () => pending().data?.cases ?? [];
/** The tasks that only an operator can move, and that have no pending item. */
export const stalled = () => pending().data?.stalled?.tasks ?? [];

/** A namesake on another machine may be active. But if a pending item calls the agent silent, so does each view.
 * @param {Agent} one @returns {Agent} */
function withPendingState(one) {
  const isCalledSilent =
    one.state === 'alive' && cases().some(item => item.kind === 'silent' && item.subject === one.agent);
  return isCalledSilent ? { ...one, state: 'silent', presence: 'silent', presence_text: 'silent here' } : one;
}

/** Without the many sessions that have ended and left nothing. */
export const agents = () =>
  (read('agent list').data?.agents ?? []).filter(one => one.state !== 'gone' || one.tasks > 0).map(withPendingState);
export const board = () => read('board', [`--limit=${limits.board}`], 'board');

/** Whether claims and runs are unknown here. In a cluster, or with the ledger on a Git remote, all replicas know them. */
export function coordinatorIsElsewhere() {
  const { cluster, replicas = [] } = status().data ?? {};
  if (cluster || replicas.every(one => one.self)) return false;

  const coordinator = read('coordinator show').data;
  return coordinator !== undefined && !coordinator.here && !coordinator.remote;
}

export const sharedFiles = () => readSlowly('track --shared', [], 'shared files', status().data?.records);

/** The attempts that run on this machine now. */
export const running = () => read('output --attempts').data?.attempts ?? [];

/** @param {string} agent */
export const reservedBy = agent =>
  (read('reserve list').data ?? []).filter(one => one.holder === agent).map(one => one.pattern);

/** Tasks that are neither done nor cancelled. */
export function openCount() {
  const columns = board().data;
  return columns ? columns.waiting.count + columns.ready.count + columns.claimed.count + columns.stopped.count : 0;
}

/** The task that a case is about, or the first one that it holds up.
 * @param {Case} one */
export const taskOf = one => String(one.evidence.task ? one.subject : (one.holds_up.tasks[0]?.id ?? ''));

/** The case that is about this task.
 * @param {Task} task */
export const caseAt = task => cases().find(one => taskOf(one) === String(task.seq));

/** The pending item about a file that is on hold, or the like. Conflicts are listed with each file.
 * @param {string} file */
export const caseOfFile = file => cases().find(one => one.kind === 'file' && one.evidence.files?.includes(file));

/** A case that holds this task up.
 * @param {Task} task */
export const caseBefore = task =>
  cases().find(one => one.holds_up.tasks.some(held => String(held.id) === String(task.seq)));

/** @param {Case} one */
export function titleOf({ kind, subject, title, evidence }) {
  /** @type {Record<string, string>} */
  const titles = {
    doubt: `Did ${subject} happen?`,
    approval: `May ${subject} run?`,
    failed: `#${subject} failed: ${evidence.task?.title}`,
    review: `Accept #${subject}? ${evidence.task?.title}`,
    silent: `${subject} is silent and has claimed work`,
    conflict: `Which value for ${subject} ${evidence.attribute}?`,
    overlap: `Which text for ${subject}?`,
  };
  return titles[kind] ?? title;
}
