// One shared file: its conflicts, its text, the author of each line, and its history.

import { button, command, outcome, withArguments } from './actions.js';
import { parameter } from './address.js';
import { answers } from './answers.js';
import { conflictView } from './conflict.js';
import { diffRow } from './diff_view.js';
import { h } from './dom.js';
import { evidence } from './evidence.js';
import { changeCard, pathHeading, undeleteWords } from './file_changes.js';
import { icon } from './icons.js';
import { markdown } from './markdown.js';
import { author, clock, failure, href, more, text, time, withCode } from './parts.js';
import { binaryFile, isBinary } from './picture.js';
import { seenPath } from './seen.js';
import { read, update } from './store.js';
import { takeBackButton, takeBackForm } from './take_back.js';
import { caseOfFile } from './workspace.js';

const FIRST_VIEW = { lines: 1000, versions: 10, conflict: 0 };
const TABS = { text: 'Text', blame: 'Blame', history: 'History' };

const state = { ...FIRST_VIEW };

export const resetFilePage = () => Object.assign(state, FIRST_VIEW);

/** After an answer, the next conflict takes its position.
 * @param {SharedFile} one */
function conflict({ file, conflicts = [] }) {
  if (conflicts.length === 0) return null;

  const index = state.conflict % conflicts.length;
  const open = read('pending', ['--', conflicts[index]], `conflict in ${file}`).data?.case;
  const next = () => update(state, { conflict: index + 1 });
  return open && conflictView(open, { place: 'file', disabled: false, done() {}, index, next });
}

/** @param {View[]} content */
const notice = (...content) => h('div.attention', {}, content);

/** @param {Case} one */
const pendingItem = one =>
  h(
    'article.attention',
    { key: one.id, 'aria-label': 'Pending item' },
    h('p', {}, h('b', {}, text(one.title))),
    h('p.meanwhile', {}, withCode(one.meanwhile)),
    evidence(one),
    answers(one, false, () => {}, 'file'),
  );

/** Why a replica's file is not the shared one.
 * @param {SharedFile} one */
function divergence({ file, time: changed, left_out, replica }) {
  const item = caseOfFile(file);
  if (item) return pendingItem(item);
  if (!left_out) return null;

  const where = replica ? ['on ', text(replica)] : 'here';
  const reason = [': ', withCode(left_out), '.'];
  if (changed)
    return notice(h('p', {}, h('b', {}, 'Not in sync ', where), reason, ' Below is the version that was shared.'));
  return notice(
    h('p', {}, h('b', {}, 'Left out ', where), reason),
    h('p.soft', {}, 'See what is shared: ', command(['help', 'track'])),
  );
}

/** Why this worktree lacks a shared file.
 * @param {SharedFile} one */
function absence({ file, time: changed = '', deleted, untracked, left_out, replica }) {
  if (deleted) {
    return notice(
      h('p', {}, icon('deletion'), ' ', h('b', {}, 'This file is deleted'), ', since ', time(changed), '.'),
      button('Restore this file', { place: 'file', words: undeleteWords(file, changed), seen: seenPath(file) }),
    );
  }
  if (!untracked || (left_out && !replica)) return null;
  const track = command(['track', ...withArguments([file])]);
  return notice(h('p', {}, h('b', {}, 'Not tracked here. '), 'To get this file, run:'), track);
}

/** @param {Line[]} lines */
const joined = lines => lines.map(line => line.text).join('\n');

/** Markdown would take front matter for a rule and a heading.
 * @param {Line[]} lines */
function rendered(lines) {
  const end = lines[0].text === '---' ? lines.findIndex((line, index) => index > 0 && line.text === '---') : -1;
  return [end > 0 && h('pre.front-matter', {}, joined(lines.slice(1, end))), markdown(joined(lines.slice(end + 1)))];
}

/** @param {string} file @param {Line[]} lines */
const wholeText = (file, lines) =>
  h('div.document', {}, /\.(md|markdown)$/i.test(file) ? rendered(lines) : h('pre', { dir: 'auto' }, joined(lines)));

/** @param {Line} line @param {number} index @param {Line[]} lines */
function blameRow(line, index, lines) {
  const before = lines[index - 1];
  const continues = before?.time === line.time && before.agent === line.agent && before.replica === line.replica;
  return h(
    'li',
    { class: !continues && 'first' },
    !continues && h('span.soft.origin', {}, h('span.cut', {}, author(line)), time(line.time)),
    diffRow({ kind: 'same', number: index + 1, text: line.text }),
  );
}

/** @param {string} file @param {string} tab @param {string | undefined} at */
function lines(file, tab, at) {
  const words = [`--limit=${state.lines}`, ...(at ? ['--as-of', at] : []), '--', file];
  const { data, error } = read('blame', words, `lines ${at} ${file}`);
  if (error || !data) return failure(error);
  if (data.lines.length === 0) return h('p.soft', {}, 'The file is empty.');
  if (isBinary(data.lines[0].text)) return binaryFile(data.lines[0].text);

  return [
    tab === 'blame' ? h('ol.blame', {}, data.lines.map(blameRow)) : wholeText(file, data.lines),
    data.more && more('More lines', () => update(state, { lines: state.lines * 4 })),
  ];
}

/** @param {string} file @param {string} at */
const restoreButton = (file, at) =>
  button('Restore this version', {
    place: 'file',
    words: ['revert', ...withArguments([file], ['--to', at])],
    seen: seenPath(file),
  });

/** A concurrent change may have arrived after later ones, so it goes back to its time. Any other follows all that
 * arrived before it, even if its machine's clock was slow.
 * @param {FileChange[]} changes The last to arrive is the first. */
function newestFirst(changes) {
  /** @type {FileChange[]} */
  const ordered = [];
  for (const change of changes.toReversed()) {
    const earlier = change.concurrent ? ordered.findIndex(other => other.time <= change.time) : 0;
    ordered.splice(earlier < 0 ? ordered.length : earlier, 0, change);
  }
  return ordered;
}

/** @param {SharedFile} one */
function versions({ file, deleted, untracked, conflicts }) {
  const { data, error } = read('log --patch', [`--limit=${state.versions}`, '--', file], `versions ${file}`);

  /** @param {FileChange} change @param {number} index */
  function tools(change, index) {
    if (untracked || change.change === 'deleted') return null;
    if (index === 0 && !deleted && !(change.concurrent && conflicts)) return h('b.soft', {}, 'Current');
    return [h('a.link', { href: href({ file, at: change.time }) }, 'View'), restoreButton(file, change.time)];
  }

  /** @param {FileChange} change @param {number} index */
  function card(change, index) {
    const selector = withArguments([file], ['--since', change.time, '--until', change.time]).map(String);
    const takeBack = !untracked && takeBackButton('Take this back…', selector);
    return changeCard(change, null, [tools(change, index), takeBack], takeBackForm(selector));
  }

  return [
    failure(error),
    h('ol.changes', {}, newestFirst(data?.changes ?? []).map(card)),
    data?.more && more('Earlier', () => update(state, { versions: state.versions * 2 })),
  ];
}

/** @param {string} file @param {string} at */
const olderVersion = (file, at) =>
  notice(
    h(
      'p',
      {},
      h('b', {}, `The version of ${clock(at, true)}. `),
      h('a.link', { href: href({ file }) }, 'Show the current one'),
    ),
    restoreButton(file, at),
  );

/** @param {SharedFile} one */
export function filePage(one) {
  const { file } = one;
  const heading = pathHeading(file);
  if (!one.time) return [heading, divergence(one) ?? h('p.soft', {}, 'No replica shares a file with this name.')];

  // The lines can be read only where the file is tracked.
  const at = parameter('at');
  const tab = one.untracked ? 'history' : (parameter('show') ?? 'text');
  const tabs = Object.entries(one.untracked ? { history: TABS.history } : TABS).map(([show, label]) =>
    h(
      'a',
      { href: href({ file, show, ...(at && show !== 'history' && { at }) }), 'aria-current': show === tab && 'true' },
      label,
    ),
  );
  return [
    heading,
    at ? olderVersion(file, at) : [divergence(one), absence(one), conflict(one)],
    outcome('file'),
    h('div.review-bar', {}, h('p', {}, tabs), h('p.soft', {}, h('span', {}, 'Last change ', time(one.time)))),
    tab === 'history' ? versions(one) : lines(file, tab, at),
  ];
}
