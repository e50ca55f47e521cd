// "Files": the tree of the shared files, and beside it a file, a folder, or what has changed.

import { forget } from './actions.js';
import { parameter } from './address.js';
import { h } from './dom.js';
import { changesPage, folderPage, showFewerChanges } from './file_changes.js';
import { filePage, resetFilePage } from './file_page.js';
import { fileTree, reveal } from './file_tree.js';
import { count, failure, href, phone, section } from './parts.js';
import { forgetTakeBack } from './take_back.js';
import { sharedFiles } from './workspace.js';

const chosenPath = () => parameter('file') ?? parameter('folder');

export function enterFiles() {
  forget('file');
  forgetTakeBack();
  resetFilePage();
  showFewerChanges();
  reveal(chosenPath() ?? '');
}

/** @param {SharedFile[]} files */
function page(files) {
  const file = parameter('file');
  const folder = parameter('folder');
  if (file) return filePage(files.find(one => one.file === file) ?? { file });
  return folder ? folderPage(files, folder) : changesPage(files);
}

const nothingShared = () =>
  h(
    'div.calm',
    {},
    h('b', {}, 'No file is shared yet.'),
    h('p.soft', {}, 'To share the notes of this directory, run ', h('code', {}, 'strata track .'), ' on each machine.'),
  );

export function filesView() {
  const { data, error } = sharedFiles();
  const head = { id: 'files', title: 'Files' };
  if (!data) return section(head, failure(error) ?? h('p.soft', {}, 'Reading the list of files…'));
  if (data.files.length === 0) return section(head, nothingShared());

  // A phone has room for only one of the two.
  const hasSubject = chosenPath() !== undefined || parameter('changes') !== undefined;
  const shared = data.files.filter(one => one.time && !one.deleted).length;
  const tools = h('a.button', { href: href({ changes: 'yesterday' }) }, 'What changed since yesterday');
  const hasTools = phone.matches ? !hasSubject : chosenPath() !== undefined;
  return section(
    { ...head, note: count(shared, 'shared file'), tools: hasTools && tools },
    h(
      'div.files',
      {},
      !(phone.matches && hasSubject) && fileTree(data.files, chosenPath()),
      (!phone.matches || hasSubject) && h('div', { id: 'file-page', tabindex: -1 }, page(data.files)),
    ),
  );
}
