#!/usr/bin/env python3
"""rules.py - the instructions of `strata next` with 1,000 recurring rules that are not due, and without.

    bench/rules.py build/strata [RULES]

Needs valgrind. Fails if the rules cost more than a fifth.
"""
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
RULES = int(sys.argv[2]) if len(sys.argv) > 2 else 1000
RATIO_MAX = 1.2


def strata(where: Path, *words: str) -> None:
    subprocess.run([STRATA, "-C", where, "--agent", "ann", *words], check=True, capture_output=True)


def instructions_of_next(where: Path) -> int:
    count = ["valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null"]
    run = subprocess.run([*count, STRATA, "-C", where, "--agent", "ann", "next"], capture_output=True, text=True)
    return int(re.findall(r"Collected : (\d+)", run.stderr)[0])


def measure(where: Path, rules: int) -> tuple[int, int]:
    """For a `next` that gets a task, and for one that finds none."""
    where.mkdir()
    strata(where, "init", "--new")
    for i in range(rules):
        strata(where, "add", f"rule {i}", "--every", f"{i % 60} {i % 24} 29 2 *", "--tz", "Europe/Berlin", "--no-flush")

    # The first `next` after a change of the rules reads them all, and opens the ledger.
    for key in "first", "second":
        strata(where, "add", key, "--key", key)
    strata(where, "next")
    strata(where, "done", "key:first")

    taking = instructions_of_next(where)
    strata(where, "done", "key:second")
    return taking, instructions_of_next(where)


def main() -> int:
    with tempfile.TemporaryDirectory() as directory:
        without = measure(Path(directory, "without"), 0)
        among = measure(Path(directory, "among"), RULES)

    for name, plain, ruled in zip(("gets a task", "finds none"), without, among):
        print(f"next {name}: {plain:,} instructions, {ruled:,} with {RULES:,} rules: {ruled / plain:.2f} times")
    return any(ruled > RATIO_MAX * plain for plain, ruled in zip(without, among))


if __name__ == "__main__":
    sys.exit(main())
