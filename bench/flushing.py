#!/usr/bin/env python3
"""What flushing the files costs: elapsed time beside release 0.10.0, which flushes only its records.

The folders lie in /var/tmp, because /tmp may be in memory.
"""
import os
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from benchmark import ROOT, as_person, print_table, setting
from folder_pairs import Shared, fresh_home, run

GIVEN = setting()
NOTES = GIVEN.size(5000, 40)
SHARES = GIVEN.size(5, 1)
EDITS = GIVEN.size(31, 1)

Measurement = Callable[[str], float]


def timed(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def first_share(top: Path, program: str) -> float:
    """The notes are new, so none of them is on the disk yet."""
    os.sync()
    pair = Shared(program, Path(tempfile.mkdtemp(dir=top)), NOTES)
    run(pair.top, "git", "init", "-q", "--bare", "hub")
    return timed(lambda: as_person(pair.a, program, "--quiet", "share", str(pair.hub), "--yes"))


def edit(pair: Shared, *command: str) -> float:
    with (pair.a / "notes/0/0.md").open("a", encoding="utf-8") as note:
        note.write(f"- noted at {time.time_ns()}\n")
    return timed(lambda: run(pair.a, pair.program, *command))


def row(name: str, measure: Measurement, old: str, count: int) -> list[str]:
    """The two programs take turns, so that a change of the load meets both."""
    samples = [(measure(GIVEN.strata), measure(old)) for _ in range(count)]
    median_s = statistics.median(new_s for new_s, _ in samples)
    ratio = statistics.median(new_s / old_s for new_s, old_s in samples)
    return [name, f"{1000 * median_s:,.0f} ms", f"{ratio:.2f}"]


def main() -> None:
    build_old = [str(ROOT / "tests/compat/build-old.sh"), str(GIVEN.build / "old"), "0.10.0"]
    old = subprocess.check_output(build_old, text=True).strip()
    with fresh_home(), tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        top = Path(name)
        pairs = {program: Shared(program, Path(tempfile.mkdtemp(dir=top)), 50) for program in (GIVEN.strata, old)}
        for pair in pairs.values():
            pair.begin()
        print_table(["Work", "Elapsed, median", "Times 0.10.0"], [
            row("`sync` after one edit", lambda program: edit(pairs[program], "sync"), old, EDITS),
            row("`list`, which only records that edit", lambda program: edit(pairs[program], "list"), old, EDITS),
            row(f"a first `share` of {NOTES:,} notes", lambda program: first_share(top, program), old, SHARES)])


if __name__ == "__main__":
    main()
