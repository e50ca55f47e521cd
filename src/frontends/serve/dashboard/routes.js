// Leads from an address to a view, or to a sheet in the dialog.

import { forget } from './actions.js';
import { current } from './address.js';
import { find, h } from './dom.js';
import { operationSheet } from './evidence.js';
import { factSheet, newFactSheet } from './fact_sheet.js';
import { factsSection } from './facts.js';
import { enterFiles, filesView } from './files.js';
import { keysSheet } from './keys.js';
import { machinesView } from './machines.js';
import { showCase } from './needs.js';
import { enterOverview, overview } from './overview.js';
import { reportSheet } from './report.js';
import { forgetScroll } from './scroll_memory.js';
import { draw } from './store.js';
import { addSheet } from './task_forms.js';
import { taskSheet } from './task_sheet.js';
import { forgetUndo } from './task_undo.js';
import { showChain, tasksSection } from './tasks.js';
import { filterTimeline, timelineSection } from './timeline.js';

/** Each view has the addresses of its name, and of its `subjects`. `enter` runs when its address changes.
 * @type {Record<string, {draw: () => View, subjects: string[], enter?: () => void}>} */
const VIEWS = {
  overview: { draw: overview, subjects: ['needs', 'agents', 'case'], enter: enterOverview },
  tasks: { draw: tasksSection, subjects: ['chain', 'task', 'add'] },
  files: { draw: filesView, subjects: ['file', 'folder', 'changes'], enter: enterFiles },
  machines: { draw: machinesView, subjects: ['replicas'] },
  timeline: { draw: timelineSection, subjects: ['agent', 'path', 'lock'] },
  facts: { draw: factsSection, subjects: ['fact', 'set'] },
};

/** @type {Map<string, (name: string, detail: string, part: string) => View>} */
const SHEETS = new Map(
  Object.entries({
    task: taskSheet,
    add: addSheet,
    fact: factSheet,
    set: newFactSheet,
    operation: operationSheet,
    report: reportSheet,
    keys: keysSheet,
  }),
);

/** These set something that the operator can change in the view. So they leave the address to a section.
 * @type {Map<string, {section: string, show: (name: string) => void}>} */
const JUMPS = new Map([
  ['case', { section: 'needs', show: showCase }],
  ['chain', { section: 'tasks', show: showChain }],
  ['agent', { section: 'timeline', show: by => filterTimeline({ by }) }],
  ['path', { section: 'timeline', show: file => filterTimeline({ file }) }],
  ['lock', { section: 'timeline', show: key => filterTimeline({ key }) }],
]);

function subject() {
  const [kind = '', name = '', part = '', detail = ''] = [...new URLSearchParams(location.hash.slice(1))].flat();
  return { kind, name, part, detail };
}

/** @param {string} kind */
const viewOf = kind =>
  Object.keys(VIEWS).find(name => name === kind || VIEWS[name].subjects.includes(kind)) ?? 'overview';

export const currentView = () => VIEWS[current.view]?.draw();

function closeSheet() {
  forgetScroll();
  forget('sheet');
  history.replaceState(null, '', current.hash || '/');
  draw();
}

export function dialog() {
  const { kind, name, part, detail } = subject();
  return h(
    'dialog',
    {
      'aria-labelledby': 'sheet-title',
      onclose: event => event.target.open || closeSheet(),
      onmousedown(event) {
        if (event.target === event.currentTarget) event.target.close();
      },
    },
    h('div', { key: location.hash, tabindex: -1 }, SHEETS.get(kind)?.(name, detail, part)),
  );
}

/** @param {string} view @param {string} hash */
function enter(view, hash) {
  if (view === current.view && hash === current.hash) return;
  Object.assign(current, { view, hash });
  VIEWS[view].enter?.();
  scrollTo(0, 0);
}

/** @param {string} kind */
function openSheet(kind) {
  const view = viewOf(kind);
  if (!current.view) enter(view, view === 'overview' ? '' : `#${view}`);
  draw();

  const box = document.querySelector('dialog');
  if (!box?.open) box?.showModal();
  else find('dialog > div')?.focus(); // the link is gone, and the arrow keys should scroll the new sheet
}

export function followAddress() {
  const { kind, name } = subject();
  forget('sheet');
  forgetUndo();
  if (SHEETS.has(kind)) return openSheet(kind);

  const jump = JUMPS.get(kind);
  if (jump) history.replaceState(null, '', `#${jump.section}`);
  enter(viewOf(kind), location.hash);
  jump?.show(name);
  draw();
  document.querySelector('dialog')?.close();

  const section = document.getElementById(jump?.section ?? kind);
  if (current.view === 'overview') section?.scrollIntoView();
  section?.focus({ preventScroll: true });
}
