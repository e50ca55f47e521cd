// The part of the address after # names a view, or a subject in one: "#files", "#file=plan.md&show=history".

/** The view that is shown, and its address. A sheet opens on top of it, and leaves it as it is. */
export const current = { view: '', hash: '' };

/** A part of the view's address.
 * @param {string} name */
export const parameter = name => new URLSearchParams(current.hash.slice(1)).get(name) ?? undefined;

/** Follows an address at once, so that the caller can move the focus.
 * @param {string} hash */
export function go(hash) {
  if (location.hash !== hash) history.pushState(null, '', hash);
  dispatchEvent(new Event('hashchange'));
}
