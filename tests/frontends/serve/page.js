// The page in Chromium. page_files.js has its views of shared files.

import { after, describe } from 'node:test';
import { browser } from './browser.js';
import * as firstScreen from './first_screen.js';
import * as machines from './machines.js';
import * as markdown from './markdown.js';
import * as mishaps from './mishaps.js';
import * as needsYou from './needs_you.js';
import * as night from './night.js';
import * as pauses from './pauses.js';
import * as report from './report.js';
import * as sections from './sections.js';

describe('the page', () => {
  after(() => browser.close());
  for (const addTests of Object.values({
    ...needsYou,
    ...sections,
    ...mishaps,
    ...machines,
    ...pauses,
    ...report,
    ...night,
    ...firstScreen,
    ...markdown,
  }))
    addTests();
});
