#!/usr/bin/env python3
"""What sharing files costs, beside Git and Unison.

The figures are processor time with all child processes, also those that outlive their command. Compared steps take
turns, and the median counts.
"""
import ctypes
import os
import resource
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from benchmark import print_table, setting
from folder_pairs import STRATA, Git, Pair, Shared, Tracked, Unison, begun, fresh_home, run

GIVEN = setting()
FEW_NOTES = GIVEN.size(500, 5)
MANY_NOTES = GIVEN.size(5_000, 20)
REWRITES = GIVEN.size(100_000, 20)
LOG_BYTES = GIVEN.size(20_000_000, 20_000)
TURNS = GIVEN.size(9, 1)
# Git and Strata both read a file again while its timestamp is too recent to trust.
AGING_S = GIVEN.size(3, 0)
PR_SET_CHILD_SUBREAPER = 36


def children_ms() -> float:
    """Waits for the orphans first."""
    try:
        while True:
            os.wait()
    except ChildProcessError:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)


def cost_ms(step: Callable[[], object]) -> float:
    before = children_ms()
    step()
    return children_ms() - before


def edit_ms(pair: Pair, name: str, mode: str) -> float:
    with open(pair.a / name, mode) as file:
        file.write(f'{{\n  "runs": {time.time_ns()}\n}}\n' if mode == "w" else f"- written at {time.time_ns()}\n")
    cost = cost_ms(pair.carry)
    assert (pair.b / name).read_bytes() == (pair.a / name).read_bytes(), "the edit has not arrived"
    return cost


def medians(*steps: Callable[[], float]) -> list[float]:
    """A first turn warms the caches, and does not count."""
    time.sleep(AGING_S)
    costs = [[step() for step in steps] for _ in range(1 + TURNS)]
    return [statistics.median(column) for column in zip(*costs[1:])]


def row(work: str, strata_ms: float, git_ms: float, unison_ms: float, small_ms: float | None = None) -> list[str]:
    beside_small = f"{strata_ms / small_ms:.2f}" if small_ms is not None else ""
    return [work, f"{strata_ms:,.0f} ms", f"{strata_ms / git_ms:.2f}", f"{strata_ms / unison_ms:.1f}", beside_small]


def first_share(top: Path) -> Iterator[list[str]]:
    pairs = [kind(Path(tempfile.mkdtemp(dir=top)), MANY_NOTES) for kind in (Tracked, Shared, Git, Unison)]
    time.sleep(AGING_S)
    tracked_ms, shared_ms, git_ms, unison_ms = (cost_ms(pair.begin) for pair in pairs)
    for pair in pairs:
        assert len(list(pair.b.glob("notes/*/*"))) == MANY_NOTES, "notes have not arrived"
    yield row(f"`track`, `sync` and join {MANY_NOTES:,} notes", tracked_ms, git_ms, unison_ms)
    yield row("the same with `share`", shared_ms, git_ms, unison_ms)


def one_edit(top: Path) -> Iterator[list[str]]:
    pairs = [begun(top, kind, FEW_NOTES) for kind in (Tracked, Shared, Git, Unison)]
    tracked_ms, shared_ms, git_ms, unison_ms = medians(*(appending(pair, "notes/0/0.md") for pair in pairs))
    yield row(f"one edit among {FEW_NOTES} notes, and two syncs", tracked_ms, git_ms, unison_ms)
    yield row("the same after `share`", shared_ms, git_ms, unison_ms)


def appending(pair: Pair, name: str) -> Callable[[], float]:
    return lambda: edit_ms(pair, name, "a")


def rewriting(pair: Pair) -> Callable[[], float]:
    return lambda: edit_ms(pair, "state.json", "w")


def large_log(top: Path) -> Iterator[list[str]]:
    small, *large = (begun(top, kind, 1) for kind in (Tracked, Tracked, Git, Unison))
    line = "- run %07d read and sorted the mail of the day, and found nothing to answer\n"
    for pair in large:
        (pair.a / "log.md").write_text("".join(line % number for number in range(LOG_BYTES // len(line % 0))))
        pair.carry()
    small_ms, strata_ms, git_ms, unison_ms = medians(*(appending(pair, "log.md") for pair in (small, *large)))
    yield row(f"a line appended to a log of {LOG_BYTES / 1e6:g} MB", strata_ms, git_ms, unison_ms, small_ms)


def many_rewrites(top: Path) -> Iterator[list[str]]:
    """Only Strata gets the old versions."""
    pairs = [begun(top, kind, 1) for kind in (Tracked, Tracked, Git, Unison)]
    old = pairs[1]
    run(top, str(GIVEN.build / "tests/growth/aged"), "state", str(REWRITES), str(old.a))
    old.carry()
    for work in (f"a rewrite of a small file after {REWRITES:,} others", "the same after `archive`"):
        small_ms, strata_ms, git_ms, unison_ms = medians(*map(rewriting, pairs))
        yield row(work, strata_ms, git_ms, unison_ms, small_ms)
        for replica in (old.a, old.b):
            run(replica, STRATA, "archive", "--older-than", "0")
        for _ in range(2):
            old.carry()


def main() -> None:
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    rows: list[list[str]] = []
    for measure in (one_edit, first_share, many_rewrites, large_log):
        with fresh_home() as top:
            rows += measure(top)
            children_ms()
    print_table(["Work", "Strata", "Times Git", "Times Unison", "Times a small, new file"], rows)


if __name__ == "__main__":
    main()
