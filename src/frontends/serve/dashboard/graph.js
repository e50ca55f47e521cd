// The graph of unfinished tasks. If there are too many to read, it shows the chain of one task.

import { find, h } from './dom.js';
import { icon } from './icons.js';
import { count, failure, href, taskLink, text, who } from './parts.js';
import { exportOf, hasLibrary, read, update } from './store.js';
import { board, caseAt, cases, openCount, stalled, taskOf } from './workspace.js';

const NODES_MAX = 60;
/** Even if a chain branches at every step, this many of its tasks fit a screen. */
const NEAREST = 16;
const chain = { length: NEAREST };
const NODE = { width: 196, height: 62 };

/** A layout takes time, so it stays until the tasks or their dependencies change.
 * @type {{shape: string, layout: Layout} | undefined} */
let kept;
/** The task that the page chose as the centre. It stays, so that the graph does not jump. */
let chosen = '';
let scrolledTo = '';

/** A group waits for its parts, and a part for the dependencies of its group.
 * @param {Task} task @param {Task[]} tasks */
function awaitedBy(task, tasks) {
  const parts = task.group ? tasks.filter(other => other.parent === task.seq) : [];
  const group = tasks.find(other => other.group && other.seq === task.parent);
  return [...task.depends, ...parts.map(part => part.seq), ...(group?.depends ?? [])].map(String);
}

/** The dependencies among these tasks, without those that follow from others.
 * @param {Task[]} tasks */
function edgesOf(tasks) {
  const before = new Map(tasks.map(task => [String(task.seq), awaitedBy(task, tasks)]));
  return [...before].flatMap(([id, direct]) => {
    const implied = new Set(direct.flatMap(other => before.get(other) ?? []));
    for (const other of implied) before.get(other)?.forEach(next => implied.add(next));
    const inCycle = implied.has(id);
    return direct.filter(other => before.has(other) && (inCycle || !implied.has(other))).map(other => [other, id]);
  });
}

/** @param {string[]} ids @param {string[][]} edges */
function layOut(ids, edges) {
  const shape = JSON.stringify([ids.sort(), edges.sort()]);
  if (kept?.shape === shape) return kept.layout;

  // npm's dagre is a module. Debian's is a script, which sets a global variable.
  const library = /** @type {typeof dagre} */ (exportOf('dagre.js') ?? dagre);
  const layout = new library.graphlib.Graph();
  layout.setGraph({ rankdir: 'LR', nodesep: 12, ranksep: 36, edgesep: 8 });
  ids.forEach(id => layout.setNode(id, { ...NODE }));
  edges.forEach(([from, to]) => layout.setEdge(from, to, {}));
  library.layout(layout);
  kept = { shape, layout };
  return layout;
}

/** A line that bends only between the columns. Every second point of the layout is in a column.
 * @param {Layout} layout @param {string[]} edge */
function line(layout, [from, to]) {
  const passed = layout
    .edge(from, to)
    .points.slice(1, -1)
    .filter((_, index) => index % 2 === 1);
  const stops = [layout.node(from), ...passed, layout.node(to)];
  const steps = stops.slice(1).map((next, index) => {
    const { x, y } = stops[index];
    const middle = (x + next.x) / 2;
    return `H${x + NODE.width / 2}C${middle} ${y} ${middle} ${next.y} ${next.x - NODE.width / 2} ${next.y}`;
  });
  return h('path', { d: `M${stops[0].x} ${stops[0].y}${steps.join('')}` });
}

/** @param {Task} task @param {Point} at @param {boolean} isCentre */
function node(task, at, isCentre) {
  const pending = caseAt(task);
  const waits = pending !== undefined || stalled().some(one => one.seq === task.seq);
  const style = {
    left: `${at.x - NODE.width / 2}px`,
    top: `${at.y - NODE.height / 2}px`,
    width: `${NODE.width}px`,
    height: `${NODE.height}px`,
  };
  const link = href({ [isCentre ? 'task' : 'chain']: String(task.seq) });
  return h(
    'a.node',
    { key: task.seq, href: link, style, class: waits && 'stop', 'aria-current': isCentre },
    h(
      'span.name',
      {},
      icon(pending?.kind ?? task.state, task.state),
      h('span.soft', {}, `#${task.seq}`),
      h('span.cut.end', { class: waits ? 'you' : 'soft' }, waits ? 'needs you' : who(task.holder)),
    ),
    h('span.clamp', {}, text(task.title)),
  );
}

/** @param {Task[]} tasks @param {Task} [centre] */
function picture(tasks, centre) {
  const edges = edgesOf(tasks);
  const ends = new Set(edges.flat());
  const linked = tasks.filter(task => task === centre || ends.has(String(task.seq)));
  const alone = tasks.filter(task => !linked.includes(task));
  const rest = alone.length > 0 && h('p.holds', {}, h('span.soft', {}, 'Without dependencies:'), alone.map(taskLink));
  if (linked.length === 0 || !hasLibrary('dagre.js')) return rest;
  const layout = layOut(
    linked.map(task => String(task.seq)),
    edges,
  );
  const { width, height } = layout.graph();
  const plane = h(
    'div',
    {},
    h(
      'svg',
      { width, height, 'aria-hidden': true },
      edges.map(edge => line(layout, edge)),
    ),
    linked.map(task => node(task, layout.node(String(task.seq)), task === centre)),
  );
  return [h('div.graph', {}, plane), rest];
}

/** @param {string} centre @param {(centre: string) => void} choose */
export function graph(centre, choose) {
  const columns = board().data;
  const open = columns
    ? [columns.waiting, columns.stopped, columns.claimed, columns.ready].flatMap(one => one.tasks)
    : [];
  const fits = openCount() <= NODES_MAX;
  if (fits && !centre)
    return [h('p.soft', {}, 'Tasks on the left come first. Choose a task to see only its chain.'), picture(open)];
  chosen ||= cases().map(taskOf).find(Boolean) ?? String(open[0]?.seq ?? '');
  const { data, error } = read('chain', [`--limit=${chain.length}`, '--', centre || chosen], 'chain');
  if (!data || error) return failure(error);
  return [
    h(
      'p.holds',
      {},
      'The chain of',
      taskLink(data.tasks[0]),
      h(
        'span.soft',
        {},
        `${data.more ? 'The nearest ' : ''}${count(data.tasks.length, 'task')}. Choose or find another one to follow its chain.`,
      ),
      data.more && h('button.link', { onclick: () => update(chain, { length: chain.length * 2 }) }, 'More'),
      chain.length > NEAREST && h('button.link', { onclick: () => update(chain, { length: NEAREST }) }, 'Fewer'),
      fits && h('button.link', { onclick: () => choose('') }, 'Show all'),
    ),
    picture(data.tasks, data.tasks[0]),
  ];
}

document.addEventListener('drawn', () => {
  const centre = find('.node[aria-current]');
  const frame = find('.graph');
  const link = centre?.getAttribute('href') ?? '';
  if (centre && frame && link !== scrolledTo) {
    frame.scrollTo(centre.offsetLeft - (frame.clientWidth - NODE.width) / 2, centre.offsetTop - frame.clientHeight / 2);
  }
  scrolledTo = link;
});
