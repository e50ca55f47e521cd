// The part of the address after # names a subject: "#task=12". Some subjects open in the dialog,
// and stay in the address. For the others, the page goes to a section.

import { forget } from './actions.js';
import { find, h } from './dom.js';
import { operationSheet } from './evidence.js';
import { factSheet } from './facts.js';
import { showFile } from './files.js';
import { goTo, keysSheet } from './keys.js';
import { showCase } from './needs.js';
import { reportSheet } from './report.js';
import { draw } from './store.js';
import { addSheet } from './task_forms.js';
import { taskSheet } from './task_sheet.js';
import { forgetUndo } from './task_undo.js';
import { showChain } from './tasks.js';
import { filterTimeline } from './timeline.js';

/** @type {Map<string, (name: string, detail: string, part: string) => View>} */
const SHEETS = new Map(
  Object.entries({
    task: taskSheet,
    add: addSheet,
    fact: factSheet,
    operation: operationSheet,
    report: reportSheet,
    keys: keysSheet,
  }),
);

/** @type {Map<string, {section: string, show: (name: string) => void}>} */
const JUMPS = new Map([
  ['case', { section: 'needs', show: showCase }],
  ['chain', { section: 'tasks', show: showChain }],
  ['file', { section: 'file', show: showFile }],
  ['agent', { section: 'timeline', show: by => filterTimeline({ by }) }],
  ['path', { section: 'timeline', show: file => filterTimeline({ file }) }],
  ['lock', { section: 'timeline', show: key => filterTimeline({ key }) }],
]);

function subject() {
  const [kind = '', name = '', part = '', detail = ''] = [...new URLSearchParams(location.hash.slice(1))].flat();
  return { kind, name, part, detail };
}

function clearAddress() {
  forget('sheet');
  history.replaceState(null, '', '/');
  draw();
}

export function dialog() {
  const { kind, name, part, detail } = subject();
  return h(
    'dialog',
    {
      'aria-labelledby': 'sheet-title',
      onclose: event => event.target.open || clearAddress(),
      onmousedown(event) {
        if (event.target === event.currentTarget) event.target.close();
      },
    },
    h('div', { key: location.hash, tabindex: -1 }, SHEETS.get(kind)?.(name, detail, part)),
  );
}

export function followAddress() {
  const { kind, name } = subject();
  const box = document.querySelector('dialog');
  const jump = JUMPS.get(kind);
  forget('sheet');
  forgetUndo();
  draw();
  if (!SHEETS.has(kind)) box?.close();
  else if (!box?.open) box?.showModal();
  else find('dialog > div')?.focus(); // the link is gone, and the arrow keys should scroll the new sheet
  if (!jump) return;
  jump.show(name);
  clearAddress();
  goTo(jump.section);
}
