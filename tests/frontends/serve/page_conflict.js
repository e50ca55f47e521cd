// The cases of the dashboard that CI runs in Chromium: an operator settles a conflict, and the key stays private.

import { after, describe } from 'node:test';
import { browser } from './browser.js';
import { conflictsInTexts } from './conflicts.js';
import { keyStaysWithItsServer } from './key.js';

describe('a conflict on the dashboard', () => {
  after(() => browser.close());
  conflictsInTexts();
  keyStaysWithItsServer();
});
