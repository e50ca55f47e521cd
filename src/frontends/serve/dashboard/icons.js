// One shape for each state and each kind of case, so that none depends on its colour.

import { h } from './dom.js';

const RING = 'M8 2.5a5.5 5.5 0 1 0 0 11a5.5 5.5 0 1 0 0-11';

const SHAPES = new Map(
  Object.entries({
    ready: RING,
    waiting: RING,
    claimed: `${RING}M8 5v6a3 3 0 0 0 0-6zM9.5 6v4`,
    deferred: `${RING}M8 5v3.2l2 1.3`,
    held: `${RING}M6.5 6v4M9.5 6v4`,
    done: `${RING}M5.5 8.2l1.8 1.8 3.3-3.8`,
    failed: `${RING}M6 6l4 4M10 6l-4 4`,
    cancelled: `${RING}M4.2 11.8l7.6-7.6`,
    doubt: 'M5.3 5.6a2.7 2.7 0 1 1 4 2.4c-.9.5-1.3 1-1.3 2M8 12.6v.1',
    approval: 'M2 3.5h12v9H2zM4.5 6.2l2 1.8-2 1.8M8.5 10h3',
    review:
      'M1.5 8S4 3.8 8 3.8 14.5 8 14.5 8 12 12.2 8 12.2 1.5 8 1.5 8zM8 6.3a1.7 1.7 0 1 0 0 3.4a1.7 1.7 0 1 0 0-3.4',
    silent: 'M1.5 8h2l1.5-4 2 8L8.5 8h1M11.5 8h.1M14 8h.1',
    conflict: 'M3 6h10M3 10h10M10.5 3l-5 10',
    overlap: 'M2.5 2.5H10V10H2.5zM6 6h7.5v7.5H6z',
    budget: 'M2 5h12v6H2zM4.5 7v2M7 7v2M9.5 7v2',
    cost: 'M4 2.5h8v11l-2-1-2 1-2-1-2 1zM6 6h4M6 9h4',
    command: 'M2 3.5h12v9H2zM6.2 6.2l3.6 3.6M9.8 6.2l-3.6 3.6',
    storage: 'M2 9h12v4H2zM2 9l2-6h8l2 6M11.5 11h.1',
    coordinator: 'M4 14V2.5h8L10 5.5l2 3H4',
    cluster: 'M6.5 2h3v3h-3zM2 11h3v3H2zM11 11h3v3h-3zM7 5l-3 6M9 5l3 6M5 12.5h6',
    cycle: 'M13 8a5 5 0 1 1-1.5-3.5M12 2v3H9',
    dependency: 'M2 8h2M6 8h2M10 8h4M11 5l3 3-3 3',
    deletion: 'M3 4.5h10M6 4.5v-2h4v2M4.5 4.5l.5 9h6l.5-9',
    late: `${RING}M8 5v3l2 1.5`,
    question: 'M2 3h12v8H7l-3 3v-3H2zM5 6h6M5 8.3h4',
    stopped: `${RING}M6.2 6.2h3.6v3.6H6.2z`,
    recurring: 'M13 8a5 5 0 1 1-1.5-3.5M12 2v3H9M8 5.5V8l1.5 1',
    landing: 'M8 2v8M5 7l3 3 3-3M3 13.5h10',
    unlanded: 'M8 2v6M5.5 5.5L8 8l2.5-2.5M3 13.5h3M10 13.5h3',
    request: 'M4 3v10M12 13V6a2 2 0 0 0-2-2H7M9 2L7 4l2 2',
    guarded: 'M8 2l5 2v4c0 3-2 5-5 6-3-1-5-3-5-6V4z',
    bypass: 'M3 13.5h10M8 2v3a3 3 0 0 1 0 6M9.5 9.5L8 11l1.5 1.5',
    quarantine: 'M2 3h12v3H2zM3 6v7.5h10V6M6.5 9h3',
    machine: 'M2.5 3h11v7.5h-11zM5.5 13.5h5M8 10.5v3',
    file: 'M4 2h5l3 3v9H4zM9 2v3h3',
    folded: 'M6 4l4 4-4 4',
    unfolded: 'M4 6l4 4 4-4',
    scheme: `${RING}M8 2.5v11M10 4v8M12 6v4`,
    strata: 'M2 4h12M2 8h8M2 12h11',
  }),
);

/** @param {string} name Any other word holds a task. @param {string} [label] For screen readers. */
export function icon(name, label) {
  const shape = SHAPES.has(name) ? name : 'held';
  const meaning = label ? { role: 'img', 'aria-label': label } : { 'aria-hidden': true };
  return h('svg.icon', { viewBox: '0 0 16 16', 'data-shape': shape, ...meaning }, h('path', { d: SHAPES.get(shape) }));
}
