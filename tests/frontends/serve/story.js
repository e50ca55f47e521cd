// An afternoon of a fleet that builds a ferry company's shop. It has every kind of case.

import { approval, conflict, doubt, failed, overlap, review, silent, track } from './cases.js';
import { World } from './world.js';

const WORK = {
  juno: ['Refund after a cancelled crossing', 'refunding booking 2291'],
  mira: ['Fares for residents and season tickets', 'moving the old fares'],
  finn: ['Load test: the first hour of summer sales', '4,000 buyers, second run'],
  lena: ['Search by vehicle, trailer and height', 'indexing the lane heights'],
  otto: ['Checkout with keyboard and screen reader', 'fixing the order of the focus'],
};

/** @param {World} w */
function memory(w) {
  track(w, 'MEMORY.md', '# What we know\n\n- Staging is emptied every night.\n');
  for (const [agent, entity, attribute, value, line] of [
    ['mira', 'fares', 'currency', 'EUR', '- Fares have seasons: always ask for a price with a date.'],
    ['juno', 'payments', 'provider', 'nordpay', '- The provider repeats its callback after 60 s.'],
    ['lena', 'api', 'port', '9090', '- Heights are in centimetres, lengths in metres.'],
    ['otto', 'checkout', 'steps', 'crossing, passengers, payment', '- Test the checkout at 320 px.'],
  ]) {
    w.minutesAgo -= 5;
    w.as(agent, 'fact', 'set', entity, attribute, value);
    w.edit(agent, 'MEMORY.md', `${w.text('MEMORY.md')}${line}\n`);
  }
  conflict(w, 'database', 'max_connections', '400', '150');
  w.minutesAgo -= 9;
  overlap(w, 'MEMORY.md', 'every night.', 'every night, but load tests stay until Friday.', 'on Sundays only.');
}

/** @param {World} w @param {string[]} roots */
function plan(w, [refunds, fares, load, search, keyboard, metrics, security]) {
  /** @param {string} title @param {string[]} ids */
  const after = (title, ...ids) => w.add(title, '--after', ids.join(','));
  const tested = after('End-to-end test: buy, change, refund', refunds, fares);
  const docs = after('Guide for the staff at the ports', refunds, search);
  const alarm = after('Alarm when payments fail more often', metrics);
  const trial = after('Open the shop for 5 % of the visitors', tested, load, keyboard, security);
  const open = after('Open the shop for all', trial, alarm);
  after('Release notes', docs);
  after('Switch the old shop off', open);
  after('Redirect the old links', open);
  w.add('Errors that say what to do', '--priority', '1');
  w.add('Tickets in the wallet of a phone');
  w.add('Round group prices in NOK and DKK', '--for', 'mira');
  w.add('Delete passenger data after 30 days');
}

export function story() {
  const w = new World(130);
  for (const title of ['Import the timetable', 'Schema for bookings', 'Sign in with an e-mail link']) {
    const id = w.add(title);
    w.as('lena', 'claim', id);
    w.as('lena', 'done', id);
  }
  memory(w);
  const roots = Object.values(WORK).map(([title]) => w.add(title));
  w.minutesAgo = 67;
  roots.push(review(w, 'Metrics for sales and waiting times'));
  w.minutesAgo = 44;
  roots.push(
    failed(
      w,
      'Security review of the payment step',
      'FAIL card number appears in the log\nFAIL callback lacks a signature\n2 of 31 checks failed',
    ),
  );
  plan(w, roots);
  w.minutesAgo = 36;
  silent(w, 'ravi', 'Invoices for freight customers');
  Object.entries(WORK).forEach(([agent, [, status]], index) => {
    w.minutesAgo -= 2;
    w.as(agent, 'claim', roots[index], '--term', '2h');
    w.as(agent, 'beat', status);
  });
  w.as('finn', 'lock', 'acquire', 'staging', '--ttl', '2h');
  w.as('otto', 'reserve', 'web/checkout/**', '--ttl', '2h');
  w.as('juno', 'reserve', 'payments/refund.py', '--ttl', '2h');
  w.as('juno', 'checkpoint', roots[0], '--data', 'full refunds work; partial ones are next');
  w.as('mira', 'comment', roots[0], 'Season tickets get a credit, not money.');
  w.as('finn', 'send', 'juno', `staging is mine for an hour; test #${roots[0]} afterwards`);
  w.minutesAgo = 22;
  doubt(
    w,
    'refund-2291',
    'booking 2291: 4 passengers, 1 car, Aberdeen to Lerwick\nrefund 312.40 EUR to the card that ends in 4417\nPOST /v1/refunds\n',
  );
  w.minutesAgo = 12;
  approval(w, 'drop-legacy-fares');
  w.minutesAgo = 0;
  for (const [agent, [, status]] of Object.entries(WORK)) w.as(agent, 'beat', status);
  return w;
}
