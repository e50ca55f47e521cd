// A workspace with a second copy, a home directory and a server, all made by real commands.

import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

export const STRATA = resolve(process.env.STRATA ?? 'build/strata');
export const PATIENCE_MS = Number(process.env.PATIENCE_MS ?? 30000);

const root = realpathSync(mkdtempSync(join(tmpdir(), 'page-')));
const preloads = ['clock.c', '../../soak/preload.c'].map((source, index) => {
  const library = join(root, `${index}.so`);
  execFileSync('cc', ['-shared', '-fPIC', '-o', library, join(import.meta.dirname, source)]);
  return library;
});
/** @type {import('node:child_process').ChildProcess[]} */
const servers = [];

/** Removes a directory in one step. A plain removal fails if a process adds a file meanwhile.
 * @param {string} dir */
export function takeAway(dir) {
  renameSync(dir, `${dir}.gone`);
  spawnSync('rm', ['-rf', `${dir}.gone`]);
}

process.on('SIGTERM', () => process.exit(1));
process.on('exit', () => {
  servers.forEach(server => server.kill('SIGKILL'));
  takeAway(root);
});

const IS_STATIC = JSON.parse(execFileSync(STRATA, ['--version', '--json']).toString()).data.linking === 'static';

/** A test. TEST=WORDS runs only those that have these words in their name. A test marked [preload] needs a shifted
 * clock or a full disk. A static program ignores LD_PRELOAD, so it skips those.
 * @param {string} name @param {() => void | Promise<void>} steps */
export const test = (name, steps) =>
  it(name, { skip: !name.includes(process.env.TEST ?? '') || (IS_STATIC && name.endsWith('[preload]')) }, steps);

/** Repeats a check until it no longer throws.
 * @param {() => unknown} check */
export async function eventually(check) {
  for (const until = Date.now() + PATIENCE_MS; ; await sleep(50)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > until) throw error;
    }
  }
}

export class World {
  home = mkdtempSync(join(root, 'w'));
  dir = join(this.home, 'ferry');
  otherCopy = join(this.home, 'other');
  /** Commands run this far in the past. */
  minutesAgo = 0;
  /** It shifts the clock, and fills the disk. */
  preload = preloads.join(' ');
  person = 'pat';
  link = '';
  origin = '';
  key = '';
  /** @type {import('node:child_process').ChildProcess | undefined} */
  server;

  constructor(minutesAgo = 0) {
    this.minutesAgo = minutesAgo;
    mkdirSync(this.dir);
    this.as('ann', 'init', '--new', '--name', 'laptop');
  }

  get options() {
    const env = {
      PATH: `${this.home}/bin:${process.env.PATH}`,
      HOME: this.home,
      LD_PRELOAD: this.preload,
      ASAN_OPTIONS: 'verify_asan_link_order=0',
      SOAK_DISK: this.home,
      PAGE_AGO_S: String(60 * this.minutesAgo),
    };
    return { cwd: this.dir, env, encoding: /** @type {const} */ ('utf8'), maxBuffer: 1 << 26 };
  }

  /** Runs a command that may fail.
   * @param {string} agent @param {string[]} words */
  attempt(agent, ...words) {
    return spawnSync(STRATA, ['--agent', agent, ...words], this.options);
  }

  /** Returns the data of a command that has to succeed.
   * @param {string} agent @param {string[]} words @returns {any} */
  as(agent, ...words) {
    const { status, stdout, stderr } = this.attempt(agent, '--json', '--no-flush', ...words);
    assert.equal(status, 0, `strata ${words.join(' ').slice(0, 200)}: ${stderr}`);
    return JSON.parse(stdout).data;
  }

  /** @param {string[]} words */
  read(...words) {
    return this.as('ann', ...words);
  }

  /** @param {string[]} words Returns the number of the new task. */
  add(...words) {
    return String(this.as('ann', 'add', ...words).seq);
  }

  /** Types a line at a terminal, and returns all that it prints.
   * @param {string} line */
  type(line) {
    return spawnSync('script', ['-qec', `strata() { '${STRATA}' "$@"; }; ${line}`, '/dev/null'], this.options).stdout;
  }

  /** @param {string} name */
  text(name) {
    return readFileSync(join(this.dir, name), 'utf8');
  }

  /** @param {string} agent @param {string} name @param {string} text */
  edit(agent, name, text) {
    this.as(agent, 'track', '--seen', name);
    writeFileSync(join(this.dir, name), text);
    this.as(agent, 'status');
  }

  /** Runs the steps on a second copy that knows the state so far. Returns what brings their records.
   * @param {() => void} steps */
  elsewhere(steps) {
    const here = this.dir;
    this.dir = this.otherCopy;
    if (mkdirSync(this.dir, { recursive: true })) this.as('theo', 'init', '--new', '--name', 'build-box');
    this.as('theo', 'merge-state', '--adopt', here);
    steps();
    this.dir = here;
    return () => this.as('ann', 'merge-state', this.otherCopy);
  }

  /** Starts the server without a terminal. A person then asks for the link.
   * @param {string[]} words */
  async serve(...words) {
    const port = this.link ? [] : ['--port', '0'];
    const server = spawn(STRATA, ['serve', '-q', '--by', this.person, ...port, ...words], {
      ...this.options,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    servers.push((this.server = server));
    await once(server.stdout, 'data');
    this.link = this.type('strata serve -q').trim();
    this.origin = new URL(this.link).origin;
    this.key = new URL(this.link).searchParams.get('key') ?? '';
  }

  async stop() {
    if (this.server?.kill('SIGKILL')) await once(this.server, 'exit');
  }
}
