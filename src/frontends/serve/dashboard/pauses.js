// Pausing the fleet, and what is paused.

import { act, button, isBusy, outcome } from './actions.js';
import { h } from './dom.js';
import { icon } from './icons.js';
import { clock, text } from './parts.js';
import { seenPauses } from './seen.js';
import { status } from './workspace.js';

const place = 'pauses';
const pauses = () => status().data?.pauses ?? [];

/** @param {Pause} pause */
function notice({ channel, by, until, reason }) {
  const words = channel === null ? ['resume'] : ['resume', `--channel=${channel}`];
  return h(
    'div.decide',
    { key: channel ?? '' },
    h(
      'div.notice',
      { role: 'status' },
      icon('held'),
      h(
        'p',
        {},
        h('b', {}, channel === null ? 'All tasks are paused' : ['Channel ', text(channel), ' is paused']),
        by && [' by ', text(by)],
        until && ` until ${clock(until)}`,
        reason && [': ', text(reason)],
        '. Agents finish the tasks that they have claimed.',
      ),
    ),
    button('Resume', { place, words, seen: seenPauses(pauses()) }),
  );
}

export function pauseButton() {
  if (pauses().some(pause => pause.channel === null)) return null;

  const pause = { place, words: ['pause'], seen: seenPauses(pauses()) };
  const onclick = () => isBusy() || act(pause);
  return h('button', { class: 'button', title: 'strata pause', 'aria-disabled': isBusy(), onclick }, 'Pause');
}

export const pauseNotices = () => [pauses().map(notice), outcome(place)];
