// A tracked file with the author of each line, now or after an earlier edit.

import { button, outcome, withArguments } from './actions.js';
import { h } from './dom.js';
import { select } from './fields.js';
import { block, clock, failure, more, text, time } from './parts.js';
import { read, update } from './store.js';

const FIRST_VIEW = { asOf: '', lines: 30, edits: 0 };
const EDITS_LISTED = 20;
const state = { file: '', ...FIRST_VIEW };

/** @param {string} file */
export const showFile = file => update(state, { file, ...FIRST_VIEW });

/** @param {Line} line @param {number} index @param {Line[]} lines */
function row(line, index, lines) {
  const continues = lines[index - 1]?.agent === line.agent && lines[index - 1].time === line.time;
  return h(
    'li',
    {},
    h('span.soft.cut', {}, !continues && [text(line.agent), ' ', time(line.time)]),
    block(line.time === state.asOf ? h('mark', {}, line.text) : line.text),
  );
}

/** @param {string} file */
function versions(file) {
  const extend = () => update(state, { edits: state.edits + EDITS_LISTED });
  if (state.edits === 0) return more('Older texts', extend);
  const { data } = read('history', [`--limit=${state.edits}`, `file:${file}`, 'text'], `edits ${file}`);
  const edits = (data?.events ?? []).map(edit => [edit.time, `${clock(edit.time, true)}, ${edit.agent}`]);
  return [
    select('Version', { value: state.asOf, oninput: event => update(state, { asOf: event.target.value }) }, [
      ['', 'Now'],
      ...edits,
    ]),
    data?.more && more('List more', extend),
  ];
}

export function files() {
  const names = read('track')
    .data?.files.filter(one => !one.pattern)
    .map(one => one.file);
  if (!names) return null;
  if (names.length === 0)
    return h('p.soft.file', {}, 'No file is tracked. Try ', h('code', {}, 'strata track MEMORY.md'));
  const file = state.file || (names.includes('MEMORY.md') ? 'MEMORY.md' : names[0]);
  const when = state.asOf ? ['--as-of', state.asOf] : [];
  const { data, error } = read('blame', [`--limit=${state.lines}`, ...when, '--', file], `lines ${file}`);
  const words = ['revert', ...withArguments([file], ['--to', state.asOf])];
  return h(
    'div.file',
    { id: 'file', tabindex: -1 },
    h(
      'div.name',
      {},
      select(
        'Tracked file',
        { value: file, oninput: event => showFile(event.target.value) },
        names.map(name => [name]),
      ),
      versions(file),
    ),
    state.asOf && button('Restore this text', { place: 'file', words, done: () => showFile(file) }),
    outcome('file'),
    failure(error) ?? h('ol.blame', {}, data?.lines.map(row)),
    data?.more && more('More lines', () => update(state, { lines: state.lines * 10 })),
  );
}
