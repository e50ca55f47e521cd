// The report keeps its scroll position while the operator looks at one of its tasks.

import { find } from './dom.js';

const state = { top: 0, isRestored: true };

const reportBox = () => (location.hash === '#report' ? find('dialog[open] > div') : null);

/** When the dialog closes. The next report begins at its top. */
export const forgetScroll = () => Object.assign(state, { top: 0, isRestored: true });

function remember() {
  const box = reportBox();
  if (box && state.isRestored) state.top = box.scrollTop;
}

/** The report is read anew, so it has its height only after a later drawing. */
function restore() {
  const box = reportBox();
  if (!box) state.isRestored = false;
  if (state.isRestored || !box?.querySelector('.figures')) return;

  box.scrollTop = state.top;
  state.isRestored = true;
}

document.addEventListener('scroll', remember, { capture: true });
document.addEventListener('drawn', restore);
