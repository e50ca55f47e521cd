// Views describe elements, and patch() makes the document match them. It keeps the elements that
// stay, so the focus, a selection and scroll positions survive an update. No text is parsed as HTML.

const SVG = 'http://www.w3.org/2000/svg';
// These could hide or turn round a part of a command or value, so the page shows their numbers.
// Persian and emoji need the two joiners.
const INVISIBLE = /(?![\t\n\u200c\u200d])[\p{Cc}\p{Cf}\u2028\u2029]/gu;
// A record has a mark before the description of a binary file, and before the digits of a byte that is no text.
const STORED_MARK = /\ufdd0(binary file, )?/g;

/** @param {string} text */
const visible = text =>
  text
    .replace(STORED_MARK, (_, binary) => binary ?? '\\x')
    .replace(INVISIBLE, c => `⟨U+${c.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}⟩`);

/**
 * @param {string} selector The element's name and classes: "p.soft.cut".
 * @param {Props} props Attributes and handlers. A `key` identifies an element that can move.
 * @param {View[]} children
 * @returns {Tag}
 */
export function h(selector, props = {}, ...children) {
  const [name, ...classes] = selector.split('.');
  return { name, props: { ...props, class: [...classes, props.class].filter(Boolean).join(' ') || null }, children };
}

/** @type {WeakMap<Element, {view: Tag, nodes: Map<string, ChildNode>}>} */
const drawn = new WeakMap();

/**
 * Flattens a view. Without a key, its place among the arrays identifies a child.
 * @param {View} view @param {string} place @param {Map<string, Tag | string>} out
 */
function collect(view, place, out) {
  if (Array.isArray(view)) view.forEach((child, index) => collect(child, `${place}.${index}`, out));
  else if (view && typeof view === 'object') out.set(`${view.name} ${view.props.key ?? place}`, view);
  else if (view || view === 0) out.set(place, visible(String(view)));
  return out;
}

/** @param {HTMLElement} element @param {string} name @param {unknown} value */
function setProp(element, name, value) {
  if (name.startsWith('on') || name === 'value' || name === 'checked') {
    if (Reflect.get(element, name) !== value) Reflect.set(element, name, value ?? null);
  } else if (name === 'style') Object.assign(element.style, value);
  else if (value === undefined || value === null || value === false) element.removeAttribute(name);
  else element.setAttribute(name, visible(String(value)));
}

/** @param {Tag | string} view */
function create(view) {
  if (typeof view === 'string') return new Text();
  return ['svg', 'path'].includes(view.name)
    ? document.createElementNS(SVG, view.name)
    : document.createElement(view.name);
}

/** @param {HTMLElement} element @param {Tag} view */
export function patch(element, view) {
  const before = drawn.get(element);
  if (before?.view === view) return;

  const children = collect(view.children, '', new Map());
  const nodes = new Map();
  before?.nodes.forEach((node, key) => children.has(key) || node.remove());
  let next = element.firstChild;
  for (const [key, child] of children) {
    const node = before?.nodes.get(key) ?? create(child);
    if (node === next) next = node.nextSibling;
    else element.insertBefore(node, next);
    if (typeof child !== 'string') patch(/** @type {HTMLElement} */ (node), child);
    else if (node.nodeValue !== child) node.nodeValue = child;
    nodes.set(key, node);
  }
  for (const name in { ...before?.view.props, ...view.props }) {
    if (name !== 'key' && view.props[name] !== before?.view.props[name]) setProp(element, name, view.props[name]);
  }
  drawn.set(element, { view, nodes });
}

/** @param {string} selector @returns {HTMLElement | null} */
export const find = selector => document.querySelector(selector);
