// The command of the timeline takes exact names. This finds those that a part of a name may mean.

import { matcher } from './filters.js';
import { read } from './store.js';
import { sharedFiles, status } from './workspace.js';

/** Not every author is in the list of agents, so the latest entries are searched too. */
const ENTRIES_SEARCHED = 500;
const TASKS_SEARCHED = 10;

/** @typedef {{name: string, label: string}} Meaning */

/** @param {string[]} names @param {string} typed @returns {Meaning[]} */
const fitting = (names, typed) => [...new Set(names)].filter(matcher(typed)).map(name => ({ name, label: name }));

/** @param {string} typed */
function agentsLike(typed) {
  const { people = [], replica_states = [] } = status().data ?? {};
  const listed = read('agent list').data?.agents ?? [];
  const entries = read('log --all', [`--limit=${ENTRIES_SEARCHED}`]).data?.entries ?? [];
  const names = [
    ...[...listed, ...entries].map(one => one.agent),
    ...people.map(one => one.author),
    ...replica_states.flatMap(one => one.agents),
  ];
  return fitting(names, typed);
}

/** @param {string} typed */
function filesLike(typed) {
  const files = sharedFiles().data?.files ?? [];
  const paths = files.flatMap(one => (one.time ? one.file : []));
  return fitting(paths, typed);
}

/** @param {string} typed @returns {Meaning[]} */
function tasksLike(typed) {
  const columns = Object.values(read('board', [`--limit=${TASKS_SEARCHED}`, '--', typed]).data ?? {});
  return columns
    .flatMap(one => one.tasks)
    .map(task => ({ name: String(task.seq), label: `#${task.seq} ${task.title}` }));
}

/** By the name of a filter. */
export const MEANINGS = { by: agentsLike, task: tasksLike, file: filesLike };
