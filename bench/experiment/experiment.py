#!/usr/bin/env python3
"""Measures how often each way to share a workspace fails, and rewrites the figures of docs/internals/failure-rates.md."""
import argparse
import csv
import itertools
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

import downtime
import figures
import replica_arms
import replica_trial
import trial
from arms import ARMS

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "docs/internals/failure-rates"
SERVER, SERVER_VERSION = "@modelcontextprotocol/server-memory", "2026.8.31"
SKIPPED = 77
SEEDS = 16
OUTAGES = 5
PARTS = ("replicas", "downtime", "one-machine")


def install_arms(program: Path) -> list[str]:
    packages = program.parent / "experiment"
    os.environ.update(MEMORY_SERVER=f"{packages}/node_modules/{SERVER}/dist/index.js",
                      GIT_CONFIG_GLOBAL=os.devnull, GIT_CONFIG_NOSYSTEM="1")
    status = subprocess.call([ROOT / "tests/frontends/mcp/judges.sh", packages, f"{SERVER}@{SERVER_VERSION}"])
    if status not in (0, SKIPPED):
        sys.exit(status)
    return [arm for arm in ARMS if status == 0 or arm != "memory server"]


def install_etcd() -> None:
    if "STRATA_ETCD" not in os.environ:
        os.environ["STRATA_ETCD"] = subprocess.check_output([ROOT / "scripts/debian-tool.sh", "etcd"], text=True).strip()


def try_out(program: Path) -> None:
    for arm, machine in replica_arms.ARMS.items():
        print(f"{arm}: {replica_trial.run(machine, seed=1, rounds=replica_trial.TAIL_ROUNDS + 1)}", flush=True)

    install_etcd()
    for arm in "Strata 1+2+3, local", downtime.ETCD:
        print(f"{arm}: {downtime.run(arm, trials=1, outage_s=0)}", flush=True)

    for arm in install_arms(program):
        counts = trial.run(trial.Setting(arm, agents=2, think_ms=0, kills=0, seed=1))
        print(f"{arm}: {counts['operations']} operations", flush=True)

    with tempfile.TemporaryDirectory() as scratch:
        shutil.copy(FOLDER.with_suffix(".md"), scratch)
        figures.publish(shutil.copytree(FOLDER, Path(scratch, FOLDER.name)))


def save(name: str, rows: Sequence[Mapping[str, object]]) -> None:
    with open(FOLDER / name, "w", encoding="utf-8") as file:
        writer = csv.DictWriter(file, list(rows[0]), lineterminator="\n")
        writer.writeheader()
        writer.writerows(rows)


def measure_replicas() -> None:
    rows = []
    for arm, machine in replica_arms.ARMS.items():
        print(f"three machines: {arm}", flush=True)
        rows += [{"arm": arm, "seed": seed, **replica_trial.run(machine, seed)} for seed in range(1, SEEDS + 1)]
    save("replicas.csv", rows)


def measure_downtime() -> None:
    install_etcd()
    rows = []
    for arm in *replica_arms.ARMS, downtime.ETCD:
        print(f"downtime: {arm}", flush=True)
        rows += [dict(arm=arm, **waits) for waits in downtime.run(arm, OUTAGES)]
    save("downtime.csv", rows)


def measure_one_machine(program: Path, runs: int) -> None:
    arms = install_arms(program)
    rows = []
    # The arms take turns, so that a busy machine slows all alike.
    for seed, agents, think_ms, kills in itertools.product(range(1, runs + 1), (2, 8, 32), (0, 50), (0, 1)):
        print(f"run {seed} of {runs}: {agents} agents, think time {think_ms} ms, {'with' if kills else 'no'} kills", flush=True)
        for arm in arms:
            setting = trial.Setting(arm, agents, think_ms, kills, seed)
            rows.append(vars(setting) | trial.run(setting))
    save("results.csv", rows)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", nargs="?", type=Path, help="without it, the figures come from the kept results")
    parser.add_argument("--runs", type=int, default=10, help="for each setting on one machine")
    parser.add_argument("--only", choices=PARTS, help="measure this part, and keep the results of the others")
    parser.add_argument("--small", action="store_true", help="run each arm once, draw the figures, and keep nothing")
    args = parser.parse_args()
    if not args.program:
        figures.publish(FOLDER)
        return

    program = args.program.resolve()
    os.environ["STRATA"] = str(program)
    if args.small:
        try_out(program)
        return

    parts = [args.only] if args.only else list(PARTS)
    if "replicas" in parts:
        measure_replicas()
    if "downtime" in parts:
        measure_downtime()
    if "one-machine" in parts:
        measure_one_machine(program, args.runs)
    figures.publish(FOLDER)


if __name__ == "__main__":
    main()
