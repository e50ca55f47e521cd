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
from pathlib import Path

import figures
import trial
from arms import ARMS

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ROOT / "docs/internals/failure-rates"
SERVER, SERVER_VERSION = "@modelcontextprotocol/server-memory", "2026.8.31"
SKIPPED = 77


def install_arms(program: Path) -> list[str]:
    packages = program.parent / "experiment"
    os.environ.update(STRATA=str(program), MEMORY_SERVER=f"{packages}/node_modules/{SERVER}/dist/index.js",
                      GIT_CONFIG_GLOBAL=os.devnull, GIT_CONFIG_NOSYSTEM="1")
    status = subprocess.call([ROOT / "tests/frontends/mcp/judges.sh", packages, f"{SERVER}@{SERVER_VERSION}"])
    if status not in (0, SKIPPED):
        sys.exit(status)
    return [arm for arm in ARMS if status == 0 or arm != "memory server"]


def try_out(program: Path) -> None:
    for arm in install_arms(program):
        counts = trial.run(trial.Setting(arm, agents=2, think_ms=0, kills=0, seed=1))
        print(f"{arm}: {counts['operations']} operations", flush=True)

    with tempfile.TemporaryDirectory() as scratch:
        shutil.copy(FOLDER.with_suffix(".md"), scratch)
        figures.publish(shutil.copytree(FOLDER, Path(scratch, FOLDER.name)))


def measure(program: Path, runs: int) -> None:
    arms = install_arms(program)
    FOLDER.mkdir(exist_ok=True)
    rows = []
    # The arms take turns, so that a busy machine slows all alike.
    for seed, agents, think_ms, kills in itertools.product(range(1, runs + 1), (2, 8, 32), (0, 50), (0, 1)):
        print(f"run {seed} of {runs}: {agents} agents, think time {think_ms} ms, {'with' if kills else 'no'} kills", flush=True)
        for arm in arms:
            setting = trial.Setting(arm, agents, think_ms, kills, seed)
            rows.append(vars(setting) | trial.run(setting))
    with open(FOLDER / "results.csv", "w", encoding="utf-8") as file:
        csv.writer(file, lineterminator="\n").writerows([rows[0].keys(), *(row.values() for row in rows)])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", nargs="?", type=Path, help="without it, the figures come from the kept results")
    parser.add_argument("--runs", type=int, default=10, help="for each setting")
    parser.add_argument("--small", action="store_true", help="run each arm once, draw the figures, and keep nothing")
    args = parser.parse_args()
    if args.small:
        try_out(args.program.resolve())
        return

    if args.program:
        measure(args.program.resolve(), args.runs)
    figures.publish(FOLDER)


if __name__ == "__main__":
    main()
