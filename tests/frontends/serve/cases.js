// Real commands that lead to each kind of case.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** @typedef {import('./world.js').World} World */

/** @param {World} w @param {string} entity @param {string} attribute @param {string} finns @param {string} theos */
export function conflict(w, entity, attribute, finns, theos) {
  const merge = w.elsewhere(() => w.as('theo', 'fact', 'set', entity, attribute, theos));
  w.as('finn', 'fact', 'set', entity, attribute, finns);
  merge();
}

/** @param {World} w @param {string} file @param {string} text */
export function track(w, file, text) {
  writeFileSync(join(w.dir, file), text);
  w.as('ann', 'track', file);
}

/** @param {World} w @param {string} file @param {string} old @param {string} finns @param {string} theos */
export function overlap(w, file, old, finns, theos) {
  const text = w.text(file);
  const merge = w.elsewhere(() => {
    track(w, file, text);
    w.edit('theo', file, text.replace(old, theos));
  });
  w.edit('finn', file, text.replace(old, finns));
  merge();
}

/** @param {World} w @param {string} key */
export function doubt(w, key, output = 'sending the refund') {
  writeFileSync(join(w.dir, 'refund.txt'), output);
  writeFileSync(join(w.dir, 'refund'), '#!/bin/sh\ncat refund.txt\nkill -9 $$\n', { mode: 0o755 });
  w.attempt('juno', 'once', '--key', key, '--', './refund', '2291', '--amount', '312.40');
}

/** @param {World} w @param {string} key */
export function approval(w, key, statement = 'DROP TABLE legacy_fares') {
  writeFileSync(join(w.dir, 'sql'), '#!/bin/sh\n', { mode: 0o755 });
  w.attempt('mira', 'once', '--key', key, '--needs-approval', '--', './sql', statement);
}

/** @param {World} w @param {string} title */
export function failed(w, title, output = '2 of 31 checks failed') {
  const id = w.add(title, '--channel', 'checks');
  w.attempt('otto', 'work', '--channel', 'checks', '--limit', '1', '--', 'sh', '-c', 'echo "$0"; exit 1', output);
  return id;
}

/** @param {World} w @param {string} title */
export function review(w, title, result = 'three dashboards are up') {
  const id = w.add(title, '--review');
  w.as('lena', 'claim', id);
  w.as('lena', 'done', id, '--result', result);
  return id;
}

/** @param {World} w @param {string} agent @param {string} title */
export function silent(w, agent, title) {
  w.minutesAgo += 8;
  const id = w.add(title);
  w.as(agent, 'claim', id, '--term', '2h');
  w.as(agent, 'checkpoint', id, '--data', 'the layout is done, taxes are not');
  w.minutesAgo -= 8;
  return id;
}
