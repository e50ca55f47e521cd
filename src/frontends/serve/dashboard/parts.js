// Small views that all sections use: texts of users, times, links, errors.

import { h } from './dom.js';
import { icon } from './icons.js';
import { markdown } from './markdown.js';
import { authorName, nameOf } from './people.js';

export const phone = matchMedia('(max-width: 759px)');

/** A user's text within a line. Its direction does not affect its neighbours.
 * @param {string} value */
export const text = (value, max = 300) => h('bdi', {}, value.length > max ? `${value.slice(0, max)}…` : value);

/** @param {string} agent @param {string} [replica] */
export const who = (agent, replica) => text(nameOf(agent, replica));

/** @param {Origin} origin */
export function author(origin) {
  const name = authorName(origin) || 'someone';
  return [text(name), origin.replica && origin.replica !== name && [' on ', text(origin.replica)]];
}

/** @param {View} value */
const mayScroll = value => typeof value === 'string' && value.length > 300;

/** A user's whole text. If it is long, it scrolls.
 * @param {View} value */
export const block = value => h('div.block', { dir: 'auto', tabindex: mayScroll(value) ? 0 : null }, value);

/** The same for a text in Markdown.
 * @param {string} value */
export const prose = value => h('div.block', { tabindex: mayScroll(value) ? 0 : null }, markdown(value));

/** @param {string} output */
export const withoutColours = output =>
  output
    .replace(/\x1b\[[\d;]*[mK]/g, '')
    .replace(/\r\n?/g, '\n')
    .trimEnd();

/** A command and what it printed, without colours. The end of the output is in view.
 * @param {string} command @param {string | null} [output] */
export function terminal(command, output) {
  const printed = output && withoutColours(output);
  return (
    (command || printed) &&
    h(
      'div.terminal',
      {},
      command && h('pre.ran', {}, command),
      printed && h('div.printed', { tabindex: 0, role: 'group', 'aria-label': 'Output' }, h('pre', {}, printed)),
    )
  );
}

/** @param {number} n @param {string} noun */
export const count = (n, noun) => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`;

/** @param {string} words */
export const capital = words => words.charAt(0).toUpperCase() + words.slice(1);

/** @param {ChangeSize} change */
export const changeSize = ({ files, added = 0, removed = 0 }) =>
  files ? `${count(files, 'file')}, +${added.toLocaleString('en')} −${removed.toLocaleString('en')}` : '';

/** @param {TaskChange | undefined} change */
export const repositoryCommits = change =>
  change?.repositories?.map(({ name, commit }) => `${name} ${commit.slice(0, 7)}`).join(', ');

/** @param {number} ms */
export function span(ms) {
  const seconds = Math.round(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  if (seconds < 120) return `${seconds} s`;
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** In minutes at best, so that it does not flicker.
 * @param {number} ms */
export function duration(ms) {
  const minutes = Math.floor(ms / 60000);
  if (minutes < 60) return minutes < 1 ? '< 1 min' : `${minutes} min`;
  return minutes < 24 * 60
    ? `${Math.floor(minutes / 60)} h ${minutes % 60} min`
    : count(Math.floor(minutes / (24 * 60)), 'day');
}

/** @param {string | null} since */
export const age = since => (since ? duration(Date.now() - Date.parse(since)) : 'unknown');

/** The local time, with the day unless it is today.
 * @param {string} stamp */
export function clock(stamp, seconds = false) {
  const date = new Date(stamp);
  const [, month, day] = date.toDateString().split(' ');
  const today = date.toDateString() === new Date().toDateString();
  return (today ? '' : `${Number(day)} ${month} `) + date.toTimeString().slice(0, seconds ? 8 : 5);
}

/** @param {string | null} stamp */
export const time = stamp => stamp && h('time', { datetime: stamp, title: new Date(stamp).toString() }, clock(stamp));

/** The address of a subject on this page; see routes.js.
 * @param {Record<string, string>} subject */
export const href = subject => `#${new URLSearchParams(subject)}`;

/** @param {{seq: TaskId, title?: string, state?: string}} task */
export const taskLink = ({ seq, title, state }) =>
  h(
    'a.task-link',
    { href: href({ task: String(seq) }) },
    state && icon(state, state),
    h('span.soft', {}, `#${seq}`),
    title && h('span.cut', {}, text(title)),
  );

/** Labels and their values. Leaves out the empty ones.
 * @param {[string, View][]} rows */
export function details(rows) {
  const filled = rows.filter(([, value]) => (Array.isArray(value) ? value.length > 0 : value));
  return (
    filled.length > 0 &&
    h(
      'dl.details',
      {},
      filled.map(([label, value]) => [h('dt', {}, label), h('dd', {}, value)]),
    )
  );
}

/** A message of Strata, in which backticks mark commands.
 * @param {string} message */
export const withCode = message => message.split('`').map((part, index) => (index % 2 ? h('code', {}, part) : part));

/** @param {string} message */
export const sentence = message => message && withCode(capital(message) + (/[.?!]$/.test(message) ? ' ' : '. '));

/** @param {Failure | undefined} error */
export const failure = error =>
  error &&
  h('p.notice.bad', { role: 'alert' }, icon('failed'), h('span', {}, sentence(error.message), sentence(error.hint)));

/** @param {string} label @param {() => void} onclick */
export const more = (label, onclick) => h('button.more', { onclick }, label);

/** @param {string} title @param {number} [n] */
export const group = (title, n) => h('h3.group', {}, title, n !== undefined && h('span', {}, n.toLocaleString('en')));

/** @param {{id: string, title: string, note?: View, tools?: View}} head @param {View[]} body */
export const section = ({ id, title, note, tools }, ...body) =>
  h(
    'section',
    { id, tabindex: -1, 'aria-label': title },
    h('header.head', {}, h('h2', {}, title), h('p.soft', {}, note), tools && h('div.tools', {}, tools)),
    body,
  );

/** The content of the dialog.
 * @param {View} kind @param {View} title @param {View[]} body */
export const sheet = (kind, title, ...body) => [
  h(
    'header',
    {},
    h(
      'p.kind',
      {},
      kind,
      h('button.quiet', { onclick: () => document.querySelector('dialog')?.close() }, 'Close ', h('kbd', {}, 'Esc')),
    ),
    h('h2', { id: 'sheet-title' }, title),
  ),
  body,
];
