// One name for each person. A save or a command is recorded under the folder's name, and a decision under the login.

import { server } from './connection.js';
import { status } from './workspace.js';

/** For those two names, this is the machine's Git user. An agent keeps its name.
 * @param {string} agent @param {string} [replica] Not every record tells its machine. */
export function nameOf(agent, replica) {
  const { people = [], name: here } = status().data ?? {};
  const isUsedHere = agent !== '' && [server.login, server.tree.split('/').pop()].includes(agent);
  const candidates = people.filter(one => (!replica || one.replica === replica) && (isUsedHere || one.agent === agent));
  const names = [...new Set(candidates.map(one => one.author))];
  if (names.length === 1) return names[0];
  if (names.length > 1 || !isUsedHere) return agent;

  // Git has no user there. Somebody else may work on another machine, so only that machine is named.
  return replica && replica !== here ? replica : server.login || agent;
}

/** In a conflict, the author of an imported commit has dashes for spaces.
 * @param {Origin} origin */
export function authorName({ agent, author, replica }) {
  const known = status().data?.people?.find(one => one.author.replaceAll(' ', '-') === author);
  return known?.author ?? author ?? nameOf(agent, replica);
}

/** The text of an entry of the timeline, with that name.
 * @param {Entry} entry */
export function entryText({ text, agent, author, replica }) {
  if (author || !agent) return text;
  const name = nameOf(agent, replica);
  if (name === replica) return text.replace(` by ${agent} on `, ' on ');
  return text.replace(` by ${agent}`, () => ` by ${name}`);
}
