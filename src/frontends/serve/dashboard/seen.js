// The version of a subject that the operator sees. An action carries it, and the server refuses the action if the
// subject has changed since. Each names only what the action depends on, so other changes cause no refusal.

import { read } from './store.js';

/** @template {object} T @param {T} whole @param {(keyof T)[]} names */
export const pick = (whole, names) => Object.fromEntries(names.map(name => [name, whole[name] ?? null]));

/** @param {TaskId} id @param {object} data Members of what `strata show` prints. @returns {Seen} */
export const seenTask = (id, data) => ({ read: ['show', '--', String(id)], data });

/** For an action that changes how a task goes on.
 * @param {Task} task */
export const seenState = task => seenTask(task.seq, pick(task, ['state', 'holder']));

/** An item may gain files or conflicts under the same id, and an answer would cover them too.
 * @param {Case} one @returns {Seen | undefined} */
export function seenCase(one, isForFile = false) {
  // Its answers have its id, but that stays the same after a further edit.
  if (one.evidence.problem === 'returned') return seenPath(one.subject);

  const whole_file = isForFile ? { count: one.whole_file?.count } : undefined;
  const evidence = pick(one.evidence, ['exact_id', 'files', 'paths']);
  return { read: ['pending', '--', one.id], data: { case: { evidence, whole_file } } };
}

/** @param {Pause[]} pauses @returns {Seen} */
export const seenPauses = pauses => ({
  read: ['status'],
  data: { pauses: pauses.map(pause => pick(pause, ['channel', 'by', 'reason', 'until'])) },
});

/** The last write that has arrived, or none.
 * @param {string} entity @param {string} attribute @param {Change[]} history @returns {Seen} */
export const seenFact = (entity, attribute, history) => ({
  read: ['history', '--limit=1', '--', entity, attribute],
  data: { events: history.slice(0, 1).map(change => pick(change, ['id'])) },
});

/** The newest change of a file, or in a folder. Undefined until it is read.
 * @param {string} path @returns {Seen | undefined} */
export function seenPath(path) {
  const words = ['--limit=1', '--', path];
  const changes = read('log --patch', words).data?.changes.map(change => pick(change, ['file', 'time']));
  return changes && { read: ['log', '--patch', ...words], data: { changes } };
}
