// What is left of each budget.

import { h } from './dom.js';
import { section, text } from './parts.js';
import { read } from './store.js';

export function budgetsSection() {
  const budgets = read('budget').data?.budgets ?? [];
  const rows = budgets.map(one => h('li', {}, one.low || one.frozen ? h('b', {}, text(one.text)) : text(one.text)));
  return rows.length > 0 && section({ id: 'budgets', title: 'Budgets' }, h('ul', {}, rows));
}
