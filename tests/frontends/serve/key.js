// The browser gives the dashboard's key to no other server.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { page, scene, sees } from './scene.js';
import { eventually } from './world.js';

/** A development server that notes its requests. @param {number} port */
async function otherServer(port) {
  /** @type {string[]} */
  const requests = [];
  const server = createServer((request, response) => {
    requests.push(JSON.stringify([request.url, request.headers]));
    response.writeHead(200, { Connection: 'close' }).end('hello');
  });
  await once(server.listen(port, '127.0.0.1').unref(), 'listening');
  return { server, requests, url: `http://127.0.0.1:${Object(server.address()).port}/` };
}

export function keyStaysWithItsServer() {
  scene('the key reaches no other server; bookmarks, reloads and new tabs work', async w => {
    const other = await otherServer(0);
    w.add('first');
    await page.goto(other.url);
    await page.goto(`${w.origin}/#tasks`);
    await sees('main', 'first');
    await page.reload();
    await sees('#live', 'live');
    const [tab] = await Promise.all([page.waitForEvent('popup'), page.evaluate('void open("/", "", "noopener")')]);
    await sees('main', 'first', tab);
    await tab.close();

    // The open tab goes on asking when another server has taken the port.
    await w.stop();
    await sees('.trouble', 'The server does not answer');
    const successor = await otherServer(Number(new URL(w.origin).port));
    await eventually(() => assert.match(successor.requests.join(), /api.read/));
    for (const { server, requests } of [other, successor]) {
      server.close();
      assert.doesNotMatch(requests.join(), new RegExp(`${w.key.slice(0, 32)}|${w.key.slice(32)}`));
    }
  });
}
