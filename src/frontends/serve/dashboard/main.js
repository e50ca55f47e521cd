// The frame of the page, and its start.

import { agentsSection } from './agents.js';
import { budgetsSection } from './budgets.js';
import { keepProof, listen, server } from './connection.js';
import { h } from './dom.js';
import { factsSection } from './facts.js';
import { icon } from './icons.js';
import { onKey } from './keys.js';
import { clusterTrouble, machinesSection } from './machines.js';
import { needsSection } from './needs.js';
import { clock, sentence, text } from './parts.js';
import { replicasSection } from './replicas.js';
import { dialog, followAddress } from './routes.js';
import { runSection } from './run.js';
import { draw, health, refresh, start } from './store.js';
import { tasksSection } from './tasks.js';
import { timelineSection } from './timeline.js';
import { agents, needsCount, openCount, status } from './workspace.js';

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
      { href: `#${id}` },
      label,
      n > 0 && h('span', { class: id === 'needs' ? 'you' : 'soft' }, ` ${n.toLocaleString('en')}`),
    );
  const problem = trouble();
  return h(
    'header.top',
    {},
    h('h1.name', {}, icon('strata'), h('b', {}, 'Strata'), h('span.cut', { title: server.tree }, text(name))),
    h(
      'nav',
      {},
      tab('needs', 'Needs you', waiting),
      tab('agents', 'Agents', agents().length),
      tab('tasks', 'Tasks', openCount()),
      tab('timeline', 'Timeline'),
      tab('facts', ['Facts', h('span.wide', {}, ' and files')]),
      tab('report', 'Report'),
    ),
    h('p.soft.cut', { id: 'live' }, health.error ? 'not connected' : server.person && `live · ${server.person}`),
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
  return h(
    'body',
    {},
    top(name, waiting),
    h(
      'main',
      { hidden: !health.at },
      runSection(),
      h('div.now', {}, needsSection(), agentsSection()),
      tasksSection(),
      budgetsSection(),
      replicasSection(),
      machinesSection(),
      h('div.past', {}, timelineSection(), factsSection()),
    ),
    dialog(),
  );
}

keepProof();
start(body);
followAddress();
listen(refresh);
addEventListener('hashchange', followAddress);
addEventListener('keydown', onKey);
