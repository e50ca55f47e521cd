#!/usr/bin/env python3
"""The elapsed time of work that flushes files to the disk.

The folders lie in /var/tmp, because /tmp may be in memory.
"""
import os
import statistics
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from benchmark import as_person, print_table, setting
from folder_pairs import Shared, fresh_home, run

GIVEN = setting()
NOTES = GIVEN.size(5000, 40)
SHARES = GIVEN.size(5, 1)
EDITS = GIVEN.size(31, 1)


def timed(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def first_share(top: Path) -> float:
    """The notes are new, so none of them is on the disk yet."""
    os.sync()
    pair = Shared(GIVEN.strata, Path(tempfile.mkdtemp(dir=top)), NOTES)
    run(pair.top, "git", "init", "-q", "--bare", "hub")
    return timed(lambda: as_person(pair.a, pair.program, "--quiet", "share", str(pair.hub), "--yes"))


def edit(pair: Shared, *command: str) -> float:
    with (pair.a / "notes/0/0.md").open("a", encoding="utf-8") as note:
        note.write(f"- noted at {time.time_ns()}\n")
    return timed(lambda: run(pair.a, pair.program, *command))


def row(name: str, measure: Callable[[], float], count: int) -> list[str]:
    median_s = statistics.median(measure() for _ in range(count))
    return [name, f"{1000 * median_s:,.0f} ms"]


def main() -> None:
    with fresh_home(), tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        top = Path(name)
        pair = Shared(GIVEN.strata, Path(tempfile.mkdtemp(dir=top)), 50)
        pair.begin()
        print_table(["Work", "Elapsed, median"], [
            row("`sync` after one edit", lambda: edit(pair, "sync"), EDITS),
            row("`list`, which only records that edit", lambda: edit(pair, "list"), EDITS),
            row(f"a first `share` of {NOTES:,} notes", lambda: first_share(top), SHARES)])


if __name__ == "__main__":
    main()
