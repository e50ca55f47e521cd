// The frame of the page, and its start.

import { current } from './address.js';
import { agentNames } from './agents.js';
import { keepKey, listen, server } from './connection.js';
import { h } from './dom.js';
import { icon } from './icons.js';
import { onKey } from './keys.js';
import { clusterTrouble } from './machines.js';
import { needsCount } from './needs.js';
import { clock, phone, sentence, text, who } from './parts.js';
import { currentView, dialog, followAddress } from './routes.js';
import { draw, health, refresh, start } from './store.js';
import { openCount, status } from './workspace.js';

const SCHEMES = ['system', 'light', 'dark'];
const scheme = () => localStorage.getItem('scheme') ?? 'system';

function nextScheme() {
  localStorage.setItem('scheme', SCHEMES[(SCHEMES.indexOf(scheme()) + 1) % SCHEMES.length]);
  draw();
}

/** What is wrong with the page as a whole. */
function trouble() {
  const { data, error = health.error } = status();
  if (health.error && health.at) {
    return [
      sentence(health.error.message),
      sentence(health.error.hint),
      `You see the state of ${clock(health.at)}, and cannot answer. The dashboard keeps trying.`,
    ];
  }
  if (error) return [sentence(error.message), sentence(error.hint)];
  if (data?.read_only)
    return sentence('Strata cannot write here, so answers will fail. The disk may be full; see `strata doctor`');
  return server.isNewer
    ? ['Strata was updated. ', h('a.link', { href: '/' }, 'Reload the dashboard')]
    : clusterTrouble();
}

/** @param {string} name @param {number} waiting */
function top(name, waiting) {
  /** @param {string} id @param {View} label */
  const tab = (id, label, n = 0) =>
    h(
      'a',
      { href: `#${id}`, 'aria-current': id === current.view && 'page' },
      label,
      n > 0 &&
        h(
          'span',
          id === 'overview' ? { class: 'you', title: 'Needs you' } : { class: 'soft' },
          ` ${n.toLocaleString('en')}`,
        ),
    );
  const problem = trouble();
  return h(
    'header.top',
    {},
    h('h1.name', {}, icon('strata'), h('b', {}, 'Strata'), h('span.cut', { title: server.tree }, text(name))),
    h(
      'nav',
      {},
      tab('overview', 'Overview', waiting),
      tab('tasks', 'Tasks', openCount()),
      tab('files', 'Files'),
      tab('machines', 'Machines'),
      tab('timeline', 'Timeline'),
      tab('facts', 'Facts'),
      !phone.matches && tab('report', 'Report'),
    ),
    h(
      'p.soft.cut',
      { id: 'live' },
      health.error ? 'not connected' : server.person && ['live · ', who(server.person, status().data?.name)],
    ),
    phone.matches && h('a.quiet', { href: '#report' }, 'Report'),
    h('button.quiet', { onclick: nextScheme, title: `Colours: ${scheme()}` }, icon('scheme', `Colours: ${scheme()}`)),
    h('a.quiet.wide', { href: '#keys' }, 'Keys ', h('kbd', {}, '?')),
    problem && h('p.trouble', { role: 'alert' }, problem),
  );
}

function body() {
  const name = server.tree.split('/').pop() ?? '';
  const waiting = needsCount();
  const badge = health.error ? '(!) ' : waiting > 0 ? `(${waiting}) ` : '';
  document.title = `${badge}${name && `${name} · `}Strata`;
  document.documentElement.dataset.scheme = scheme();
  return h('body', {}, top(name, waiting), h('main', { hidden: !health.at }, currentView(), agentNames()), dialog());
}

keepKey();
start(body);
followAddress();
listen(refresh);
addEventListener('hashchange', followAddress);
addEventListener('keydown', onKey);
