// The dashboard's buttons do what they say, and its lists are whole. In Chromium.

import { after, describe } from 'node:test';
import { browser } from './browser.js';
import * as editing from './editing.js';
import * as exactViews from './exact_views.js';

describe('actions and lists', () => {
  after(() => browser.close());
  for (const addTests of Object.values({ ...editing, ...exactViews })) addTests();
});
