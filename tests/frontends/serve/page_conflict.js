// The one case of the dashboard that CI runs in Chromium: an operator settles a conflict.

import { after, describe } from 'node:test';
import { browser } from './browser.js';
import { conflictsInTexts } from './conflicts.js';

describe('a conflict on the dashboard', () => {
  after(() => browser.close());
  conflictsInTexts();
});
