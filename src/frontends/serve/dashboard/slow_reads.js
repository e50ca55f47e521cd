// Reads that cost too much to repeat after each change, such as a report. Each has its own request, so it delays
// no other read. It is repeated only if its stamp has changed, and only after a rest that grows with its cost.

import { draw, health, readOnce } from './store.js';

const REST_MS_MIN = 2000;
/** A rest lasts this many times as long as the read before it. */
const REST_FACTOR = 10;

/**
 * @typedef {object} SlowRead
 * @property {Reply<any>} reply
 * @property {string} words Of the last request.
 * @property {string} stamp Of the last request that succeeded.
 * @property {boolean} isBusy
 * @property {number} restsUntil
 * @property {boolean} isWanted By the current drawing.
 */

/** By slot. @type {Map<string, SlowRead>} */
const reads = new Map();

/** @param {SlowRead} one @param {keyof Reads} command @param {string[]} words @param {string} stamp */
async function repeat(one, command, words, stamp) {
  Object.assign(one, { isBusy: true, words: JSON.stringify(words) });
  const began = performance.now();
  const reply = await readOnce(command, words);
  const restMs = Math.max(REST_MS_MIN, REST_FACTOR * (performance.now() - began));

  Object.assign(one, { reply, stamp: reply.error ? '' : stamp, isBusy: false, restsUntil: performance.now() + restMs });
  setTimeout(draw, restMs + 1);
  draw();
}

/**
 * New words or a new slot are read at once. Meanwhile, a slot shows its old reply.
 * @template {keyof Reads} Command
 * @param {Command} command @param {string[]} words @param {string} slot
 * @param {unknown} signs Cheap data that changes if the reply may have changed.
 * @returns {Reply<Reads[Command]>}
 */
export function readSlowly(command, words, slot, signs) {
  const one = reads.get(slot) ?? { reply: {}, words: '', stamp: '', isBusy: false, restsUntil: 0, isWanted: true };
  one.isWanted = true;
  reads.set(slot, one);

  const stamp = JSON.stringify(signs);
  const isNew = one.words !== JSON.stringify(words);
  const isOutdated = one.stamp !== stamp && performance.now() >= one.restsUntil;
  if ((isNew || isOutdated) && !one.isBusy && !health.error) repeat(one, command, words, stamp);
  return one.reply;
}

/** After the operator's own action, or on request, no old reply may stay for a rest. */
export function repeatSlowReads() {
  for (const one of reads.values()) one.words = '';
}

document.addEventListener('drawn', () => {
  for (const [slot, one] of reads) {
    if (!one.isWanted) reads.delete(slot);
    one.isWanted = false;
  }
});
