// The page's views of shared files and replicas, in Chromium.

import { after, describe } from 'node:test';
import * as blockedMachines from './blocked_machines.js';
import { browser } from './browser.js';
import * as conflicts from './conflicts.js';
import * as files from './files.js';
import * as replicas from './replicas.js';
import * as takeBack from './take_back.js';

describe('shared files on the page', () => {
  after(() => browser.close());
  for (const addTests of Object.values({ ...replicas, ...blockedMachines, ...files, ...conflicts, ...takeBack }))
    addTests();
});
