// strata-serve as tools and people use it, without a browser. It needs nothing from npm.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, describe } from 'node:test';
import { approval, conflict, track } from './cases.js';
import { eventually, STRATA, takeAway, test, World } from './world.js';

const w = new World();
conflict(w, 'api', 'port', '1', '2');
approval(w, 'drop');
const task = w.add('first');
await w.serve();

const keyed = () => ({ Authorization: `Bearer ${w.key}` });
const approve = ['op', 'approve', 'drop'];

/** @param {string} path @param {Record<string, string>} headers @param {unknown} [body]
 * @returns {Promise<import('node:http').IncomingMessage>} */
async function send(path, headers, body) {
  const sent = request(w.origin + path, { method: body === undefined ? 'GET' : 'POST', headers, agent: false });
  return (await once(sent.end(typeof body === 'string' ? body : JSON.stringify(body)), 'response'))[0];
}

/** @param {number} status @param {string} path @param {Record<string, string>} headers @param {unknown} [body] */
async function expect(status, path, headers = keyed(), body) {
  const response = await send(path, headers, body);
  const answer = await text(response);
  assert.equal(response.statusCode, status, `${path} ${JSON.stringify([headers, body])}: ${answer}`);
  return answer;
}

/** @param {Record<string, string>} headers */
async function listen(headers, query = '') {
  const stream = { response: await send(`/events${query}`, { ...keyed(), ...headers }), text: '' };
  stream.response.on('data', piece => (stream.text += piece)).on('error', () => {});
  return stream;
}

describe('strata serve', () => {
  after(() => w.stop());

  test('shows the key only to a person, and keeps it out of the workspace', () => {
    assert.match(w.key, /^[0-9a-f]{64}$/);
    assert.deepEqual(w.read('serve'), { url: `${w.origin}/`, port: Number(new URL(w.origin).port), started: false });
    assert.doesNotMatch(w.type('export STRATA_AGENT=bob; strata serve'), /key=/);
    const files = spawnSync('grep', ['-rl', w.key, w.home], w.options).stdout;
    assert.match(files, /^\S+\/\.local\/state\/strata\/serve\/\w+\/link\n$/);
    assert.equal(statSync(files.replace('/link\n', '')).mode & 0o077, 0);
  });

  test('refuses data and actions without the key', async () => {
    for (const headers of [
      { Accept: '*/*' },
      { Authorization: 'Bearer ' },
      { Authorization: `Bearer ${'0'.repeat(64)}` },
    ].map(Object)) {
      await expect(401, '/api/status', headers);
      await expect(401, '/events', headers);
      await expect(401, '/api/read', headers, [['status']]);
      await expect(401, '/api/run', headers, approve);
    }
    assert.equal((await send('/?key=wrong', {})).resume().headers.location, '/');
    const input = JSON.stringify({ commands: [approve], person: 'bob', key: '0'.repeat(64) });
    assert.equal(spawnSync(STRATA, ['page-request'], { ...w.options, input }).status, 4);
    assert.equal(w.read('op', 'show', 'drop').approved, false);
  });

  test('lets half the key read, but not act', async () => {
    const half = { Authorization: `Bearer ${w.key.slice(0, 32)}` };
    await expect(200, '/api/status', half);
    await expect(401, '/api/run', half, approve);
  });

  test('sets no cookie, and accepts none', async () => {
    const { headers } = (await send(`/?key=${w.key}`, {})).resume();
    assert.equal(headers['set-cookie'], undefined);
    assert.match(String(headers['content-security-policy']), /^default-src 'none'; script-src 'self';/);
    await expect(401, '/api/status', { Cookie: `${headers['strata-key-name']}=${w.key.slice(0, 32)}` });
  });

  test('refuses other hosts and origins, but accepts a forwarded port', async () => {
    for (const Host of ['shop.example', 'localhost.example', '127.0.0.1:80x']) await expect(403, '/metrics', { Host });
    for (const Origin of ['http://shop.example', 'http://127.0.0.1:1', 'null'])
      await expect(403, '/api/run', { ...keyed(), Origin }, approve);
    await expect(403, '/api/status', { ...keyed(), 'Sec-Fetch-Site': 'same-site' });
    await expect(200, '/api/status', { ...keyed(), Host: 'localhost:9', Origin: 'http://localhost:9' });
  });

  test('offers only its commands, in this workspace, under the name of the person', async () => {
    for (const path of ['add/second', 'count/builds/1', 'log?follow', `status?dir=${w.otherCopy}`, 'status?help'])
      await expect(403, `/api/${path}`);
    for (const words of [
      ['once', '--key', 'k', '--', 'true'],
      ['cancel', task, '--agent', 'bob'],
      [...approve, '--by', 'bob'],
    ]) {
      await expect(403, '/api/run', keyed(), words);
    }
    await expect(200, '/api/run', keyed(), ['fact', 'set', 'team', 'lead', '@ann']);
    const [{ value, agent }] = w.read('fact', 'get', 'team', 'lead').items;
    assert.deepEqual([value, agent], ['@ann', 'pat']);
  });

  test('runs an action once for each idempotency key, also across a restart', async () => {
    const headers = { ...keyed(), 'Idempotency-Key': 'first' };
    const answer = await expect(200, '/api/run', headers, ['add', 'only once']);
    await w.stop();
    await w.serve();
    assert.equal(await expect(200, '/api/run', headers, ['add', 'only once']), answer);
    await expect(400, '/api/run', headers, ['add', 'another']);
    await expect(400, '/api/run', { ...keyed(), 'Idempotency-Key': 'two words' }, ['add', 'another']);
    assert.equal(w.read('board', 'only once').ready.count, 1);
    w.read('cancel', String(JSON.parse(answer).data.seq));
  });

  test('refuses an action if what was seen has changed, and only then', async () => {
    const id = w.add('seen', '--data', 'old');
    const request = data => ({ command: ['update', id, '--title', 'mine'], seen: { read: ['show', id], data } });
    w.read('update', id, '--data', 'new');
    for (const data of [{ data: 'old' }, { depends: [1] }, { rules: { review: true } }, { title: null }])
      await expect(409, '/api/run', keyed(), request(data));
    await expect(400, '/api/run', keyed(), { command: ['cancel', id], seen: { read: [] } });
    await expect(503, '/api/run', keyed(), { command: ['cancel', id], seen: { read: ['cancel', id], data: {} } });
    assert.deepEqual([w.read('show', id).title, w.read('show', id).state], ['seen', 'ready']);

    await expect(200, '/api/run', keyed(), request({ title: 'seen', depends: [], unknown: null }));
    assert.equal(w.read('show', id).title, 'mine');
    w.read('cancel', id);
  });

  test('answers /api with the bytes of --json', async () => {
    for (const [path, line] of [
      [`show/${task}`, `show ${task}`],
      ['list?all&limit=1', 'list --all --limit 1'],
      ['history?arg=api&arg=port', 'history api port'],
      ['pending', 'pending'],
    ]) {
      assert.equal(await expect(200, `/api/${path}`), w.attempt('ann', '--json', ...line.split(' ')).stdout);
    }
    assert.equal(await expect(404, '/api/show/99'), w.attempt('ann', '--json', 'show', '99').stderr.trim());
    const [missing, found] = JSON.parse(
      await expect(200, '/api/read', keyed(), [
        ['show', '99'],
        ['show', task],
      ]),
    );
    assert.deepEqual([missing.error.code, found.data.title], ['not_found', 'first']);
  });

  test('answers malformed and large requests with an error', async () => {
    for (const body of ['', '{', '{}', '[]', '[1]', '["add","\\u0000"]', Array(99).fill('add')])
      await expect(400, '/api/run', keyed(), body);
    await expect(400, '/api/read', keyed(), Array(33).fill(['status']));
    await expect(400, '/api/show/%ff');
    await expect(404, '/nothing.js');
    await expect(405, '/metrics', keyed(), '');
    await expect(413, '/api/run', { ...keyed(), 'Content-Length': '600000' }, '');
    await assert.rejects(send('/api/run', { ...keyed(), 'Transfer-Encoding': 'chunked' }, ' '.repeat(600000)));
  });

  test('parses Markdown for a reader, within limits', async () => {
    const trees = JSON.parse(await expect(200, '/api/markdown', keyed(), ['a', 'a'.repeat(70000), 'a\0']));
    assert.deepEqual(trees, [{ kind: 'document', children: [{ kind: 'paragraph', children: ['a'] }] }, null, null]);
    await expect(401, '/api/markdown', {}, ['a']);
    for (const body of ['[', {}, [1], Array(257).fill('a')]) await expect(400, '/api/markdown', keyed(), body);
  });

  test('leaves an edited file for its author to record', async () => {
    track(w, 'notes.md', 'top\n');
    w.as('bob', 'track', '--seen', 'notes.md');
    writeFileSync(`${w.dir}/notes.md`, 'top\nnew\n');
    await expect(200, '/api/blame/notes.md');
    assert.equal(w.as('bob', 'blame', 'notes.md').lines[1].agent, 'bob');
  });

  test('counts in /metrics', async () => {
    const metrics = await expect(200, '/metrics', {});
    assert.match(
      metrics,
      /^(# HELP .+\n# TYPE \w+ (gauge|counter)\n(strata_\w+(\{\w+="[\w.-]+"(,\w+="\w+")*\})? \d+\n)+){11}$/,
    );
    for (const line of [
      'cases{kind="conflict"} 1',
      'cases{kind="approval"} 1',
      'tasks{state="ready"} 1',
      `records ${w.read('status').records}`,
    ]) {
      assert.ok(metrics.includes(`\nstrata_${line}\n`), line);
    }
  });

  test('streams each entry once, and goes on after a break', async () => {
    const first = await listen({});
    w.add('heard');
    await eventually(() => assert.match(first.text, /event: entry\ndata: .*heard.*\n\nid: /));
    first.response.destroy();
    w.as('bob', 'claim', task);
    const second = await listen({ 'Last-Event-ID': first.text.match(/(?<=^id: ).*/gm)?.pop() ?? '' });
    await eventually(() => assert.match(second.text, /claimed by bob/));
    assert.doesNotMatch(second.text, /heard/);
  });

  test('is woken by a write to the log or the ledger, and not only by its timer', async () => {
    const signs = `${w.dir}/.strata/agents`; // a sign of life would wake the server too
    rmSync(signs, { recursive: true });
    writeFileSync(signs, '');
    for (const write of [
      () => w.add('wake'),
      () => w.attempt('bob', 'once', '--key', `k${Date.now()}`, '--', 'true'),
    ]) {
      await w.stop(); // a new server knows no earlier write
      await w.serve();
      const stream = await listen({}, '?entries=no');
      await eventually(() => assert.match(stream.text, /"written":false/));
      await eventually(() => {
        write(); // a single write could meet the timer
        assert.match(stream.text, /"written":true/);
      });
    }
    rmSync(signs);
  });

  test('limits streams and the rate; a stranger does not lock the person out', async () => {
    const streams = await Promise.all(Array.from({ length: 33 }, () => listen({}, '?entries=no')));
    assert.ok(streams.some(stream => stream.response.statusCode === 503));
    await eventually(async () => {
      const responses = await Promise.all(Array.from({ length: 60 }, () => send('/icon.svg', {})));
      assert.ok(responses.map(response => response.resume().statusCode).includes(429));
    });
    await expect(200, '/api/status');
  });

  test('keeps its link over a restart, unless a person asks for a new key', async () => {
    const [link, old] = [w.link, keyed()];
    const keyName = async () => (await send('/', keyed())).resume().headers['strata-key-name'];
    const oldName = await keyName();
    for (const option of ['--new-key', '--by zoe']) assert.match(w.type(`strata serve ${option}`), /stop it first/);
    await w.stop();
    await w.serve();
    assert.equal(w.link, link);
    await w.stop();
    await w.serve('--new-key');
    await expect(401, '/api/status', old);
    // Through `ssh -L`, a browser can reach two servers that have the same port.
    assert.notEqual(await keyName(), oldName);
    await expect(200, '/api/status');
  });

  test('says so if the workspace is gone', async () => {
    takeAway(`${w.dir}/.strata`);
    assert.match(await expect(500, '/api/status'), /no_workspace/);
    await expect(503, '/metrics');
  });
});
