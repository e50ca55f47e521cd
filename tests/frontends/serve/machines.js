// The machines of a real cluster, on the page.

import { execFileSync, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { scene, sees, view } from './scene.js';
import { takeAway } from './world.js';

const TOOL = `${import.meta.dirname}/../../../scripts/debian-tool.sh`;

export function cluster() {
  scene('a cluster: its machines, its ledger, and what to do without a majority [preload]', async w => {
    const net = `127.${randomInt(1, 250)}.${randomInt(250)}`;
    const etcd = `${w.home}/bin/etcd`;
    mkdirSync(`${w.home}/bin`, { recursive: true });
    symlinkSync(process.env.STRATA_ETCD ?? execFileSync(TOOL, ['etcd']).toString().trim(), etcd);
    w.read('cluster', 'start', '--address', `${net}.1`);
    const { invitation } = w.read('cluster', 'invite', 'desk');
    mkdirSync(w.otherCopy);
    w.read('--dir', w.otherCopy, 'cluster', 'join', invitation, '--address', `${net}.2`);
    await view('Machines');
    await sees('#cluster', /0 % full.*laptop.*member, leader.*desk.*guest/s);
    takeAway(w.otherCopy);
    rmSync(etcd);
    writeFileSync(etcd, '#!/bin/sh\necho etcd Version: 3.4.23', { mode: 0o755 });
    // A join makes the member restart, so its etcd has another number by now, or has just ended.
    spawnSync('kill', [String(w.read('cluster', 'status').service.etcd_pid)]);
    await sees('.trouble', 'unavailable here');
    await sees('#cluster', /on laptop, etcd 3.4.23 is too old.*desk.*unreachable/s);
  });
}
