// Agents' Markdown. The server parses it (markdown_tree.h), and this file chooses the elements.
// A text is shown plain until its tree has arrived, and stays so if it has none.

import { post } from './connection.js';
import { h } from './dom.js';
import { draw, health } from './store.js';

/** The server's limits: characters of a text, and texts of a request. */
const LENGTH_MAX = 64 * 1024;
const TEXTS_MAX = 256;
const SCHEMES = ['http:', 'https:', 'mailto:'];

/** @type {Record<string, string>} */
const ELEMENTS = {
  paragraph: 'p',
  quote: 'blockquote',
  rule: 'hr',
  code_block: 'pre',
  bullets: 'ul',
  table: 'table',
  table_head: 'thead',
  table_body: 'tbody',
  row: 'tr',
  emphasis: 'em',
  strong: 'strong',
  deleted: 'del',
  code: 'code',
};

/** By text; null if it has no tree. @type {Map<string, View[] | null>} */
const rendered = new Map();
/** The texts of the current drawing. @type {Set<string>} */
const wanted = new Set();
let busy = false;

/** A server on the dashboard's host may act on any request from this machine, so that host gets no links.
 * @param {string} address */
function safeAddress(address) {
  const url = URL.canParse(address) ? new URL(address) : undefined;
  return url && SCHEMES.includes(url.protocol) && url.hostname !== location.hostname ? url.href : undefined;
}

/** @param {string} address @param {View[]} label */
function link(address, label) {
  const href = safeAddress(address);
  if (href) return h('a.link', { href, title: href, target: '_blank', rel: 'noopener noreferrer' }, label);

  const labelLacksAddress = address !== '' && label[0] !== address;
  return [label, labelLacksAddress && h('span.soft', {}, ` (${address})`)];
}

/** @param {boolean} checked */
const checkBox = checked =>
  h('span', { role: 'img', 'aria-label': checked ? 'done' : 'not done' }, checked ? '☑ ' : '☐ ');

/** @param {MarkdownNode} node @returns {View} */
function view(node) {
  if (typeof node === 'string') return node;

  const { kind, level = 1, start, checked, align, address = '' } = node;
  const children = node.children.map(view);
  switch (kind) {
    case 'heading':
      // The dashboard's own headings take the first three levels.
      return h(`h${Math.min(6, level + 3)}`, {}, children);
    case 'numbers':
      return h('ol', { start }, children);
    case 'item':
      return checked === undefined ? h('li', {}, children) : h('li.check-item', {}, checkBox(checked), children);
    case 'head_cell':
    case 'cell':
      return h(kind === 'cell' ? 'td' : 'th', { 'data-align': align }, children);
    case 'link':
      return link(address, children);
    case 'image':
      return link(address, children.length > 0 ? ['Image: ', children] : ['Image']);
    default:
      return h(ELEMENTS[kind] ?? 'span', {}, children);
  }
}

/** @param {string} text */
export function markdown(text) {
  if (text.length <= LENGTH_MAX) wanted.add(text);

  const content = rendered.get(text);
  return h('div.markdown', { dir: 'auto', class: !content && 'plain' }, content ?? text);
}

/** As many of the missing texts as surely fit into one request. */
function nextBatch() {
  const batch = [];
  let length = 0;
  for (const text of wanted) {
    if (rendered.has(text)) continue;
    length += text.length;
    if (length > LENGTH_MAX || batch.length === TEXTS_MAX) break;
    batch.push(text);
  }
  return batch;
}

/** After a failure, the next drawing tries again.
 * @param {string[]} texts */
async function parse(texts) {
  busy = true;
  /** @type {(MarkdownElement | null)[] | Reply<never>} */
  const trees = await post('api/markdown', texts);
  busy = false;
  if (!Array.isArray(trees)) return;

  texts.forEach((text, index) => rendered.set(text, trees[index]?.children.map(view) ?? null));
  draw();
}

document.addEventListener('drawn', () => {
  for (const text of rendered.keys()) if (!wanted.has(text)) rendered.delete(text);

  const batch = nextBatch();
  wanted.clear();
  if (batch.length > 0 && !busy && !health.error) parse(batch);
});
