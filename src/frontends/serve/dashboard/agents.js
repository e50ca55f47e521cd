// "Agents": what each one does, holds and waits for. The stuck ones come first.

import { h } from './dom.js';
import { icon } from './icons.js';
import { age, failure, href, more, section, taskLink, text, who } from './parts.js';
import { read, update } from './store.js';
import { agents, board, cases, coordinatorIsElsewhere, reservedBy, running, status } from './workspace.js';

const AGENTS_SHOWN = 8;
const HOLDINGS_SHOWN = 4;
const state = { all: false };

/** @param {Agent} one */
export const presenceOf = one => (one.presence === 'active' ? 'active' : one.presence_text);
/** @param {Agent} one */
const isQuiet = one => one.state !== 'alive';
/** @param {Agent} one */
const isStuck = one => isQuiet(one) && one.tasks > 0;
/** @param {Agent} one */
const isElsewhere = one => one.replica !== '' && one.replica !== status().data?.name;
/** @param {Agent} one */
const caseOf = ({ agent }) =>
  cases().find(({ evidence: { operation } }) => (operation?.holder || operation?.asked_by) === agent);
/** @param {Agent} one */
const rank = one => [isStuck(one), caseOf(one), !isQuiet(one), true].findIndex(Boolean);

/** @param {Agent} one */
function holdings({ agent, tasks, claimed_at, status: report }) {
  const claimed =
    board()
      .data?.claimed.tasks.filter(task => task.holder === agent)
      .slice(0, HOLDINGS_SHOWN) ?? [];
  const locks = read('lock list').data?.filter(lock => lock.held && lock.holder === agent) ?? [];
  const things = [...locks.map(lock => `lock ${lock.name}`), ...reservedBy(agent)];
  return [
    claimed.map(({ seq, title }) => h('p', {}, taskLink({ seq, title }))),
    !report && claimed_at && h('p.soft', {}, `claimed ${age(claimed_at)} ago`),
    tasks > claimed.length && h('p.soft', {}, `${tasks} claimed in all`),
    things.length > 0 &&
      h(
        'p.soft.clamp',
        { title: things.join('\n') },
        'holds ',
        things.map((thing, index) => [index > 0 && ', ', text(thing)]),
      ),
  ];
}

/** @param {Agent} one */
function row(one) {
  const waits = caseOf(one);
  const attempt = running().find(({ job }) => job === one.agent);
  return h(
    'li',
    { key: `${one.agent}@${one.replica}` },
    h(
      'p.name',
      {},
      h('a.cut', { href: href({ agent: one.agent }) }, who(one.agent, one.replica)),
      isElsewhere(one) && h('span.soft.cut', {}, 'on ', text(one.replica)),
      h('span.end', { class: isStuck(one) ? 'you' : 'soft' }, isStuck(one) && icon('silent'), presenceOf(one)),
    ),
    one.status && h('p.soft.clamp', {}, text(one.status), one.status_at && ` · for ${age(one.status_at)}`),
    holdings(one),
    attempt &&
      h(
        'a.link.clamp',
        { href: href({ task: attempt.task, transcript: String(attempt.attempt) }) },
        'now: ',
        text(attempt.doing || 'starting'),
      ),
    waits && h('a.you.clamp', { href: href({ case: waits.id }) }, 'waits for you: ', text(waits.subject)),
  );
}

/** What this replica cannot know.
 * @param {Agent[]} shown */
function caveats(shown) {
  const lag = 'Agents on other replicas are shown as of the last sync.';
  if (coordinatorIsElsewhere()) return h('p.soft', {}, 'Claims and runs are known only on the coordinator. ', lag);
  return shown.some(isElsewhere) && h('p.soft', {}, lag);
}

export function agentsSection() {
  const { data, error } = read('agent list');
  const sorted = [...agents()].sort(
    (a, b) => rank(a) - rank(b) || a.agent.localeCompare(b.agent, 'en', { numeric: true }),
  );
  const quiet = sorted.filter(isQuiet).length;
  const rest = sorted.length - AGENTS_SHOWN;
  const note = sorted.length > 0 && [`${sorted.length - quiet} active`, quiet > 0 && `, ${quiet} silent`];
  return section(
    { id: 'agents', title: 'Agents', note },
    failure(error),
    h('ul', {}, (state.all ? sorted : sorted.slice(0, AGENTS_SHOWN)).map(row)),
    data &&
      sorted.length === 0 &&
      h('p.soft', {}, 'No agent is active here. An agent appears here once it starts a session or claims a task.'),
    caveats(sorted),
    rest > 0 && more(state.all ? 'Fewer' : `${rest} more`, () => update(state, { all: !state.all })),
  );
}

/** What the fields for an agent's name suggest. */
export const agentNames = () =>
  h(
    'datalist',
    { id: 'agent-names' },
    agents().map(one => h('option', { value: one.agent })),
  );
