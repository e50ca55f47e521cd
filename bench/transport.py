#!/usr/bin/env python3
"""What sharing files costs, beside Git and Unison.

The figures are processor time with all child processes, also those that outlive their command. Compared steps take
turns, and the median counts.
"""
import multiprocessing
import random
import re
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path
from typing import NamedTuple

from benchmark import Setting, argument_parser, as_person, print_table
from costs import adopt_orphans, await_orphans, cost_ms, medians_of_turns
from folder_pairs import Git, Kind, Pair, Shared, Tracked, Unison, begun, fresh_home, run, running

PARSER = argument_parser()
PARSER.add_argument("--beside", metavar="PROGRAM", type=Path, help="also measure this strata program, in the same turns")
PARSER.add_argument("--only", action="append", choices=["services", "json", "rewrites", "log", "lock"],
                    help="only these rows; can be repeated")
ARGUMENTS = PARSER.parse_args()
GIVEN = Setting(ARGUMENTS.build.resolve(), ARGUMENTS.small)
PROGRAMS = [GIVEN.strata] + ([str(ARGUMENTS.beside.resolve())] if ARGUMENTS.beside else [])

FEW_NOTES = GIVEN.size(500, 5)
MANY_NOTES = GIVEN.size(5_000, 20)
REWRITES = GIVEN.size(100_000, 20)
LOG_BYTES = GIVEN.size(20_000_000, 20_000)
JSON_ENTRIES = GIVEN.size(29_000, 20)
SERIES = GIVEN.size(50, 1)
TURNS = GIVEN.size(9, 1)
LONG_TURNS = GIVEN.size(3, 1)
# Git and Strata both read a file again while its timestamp is too recent to trust.
AGING_S = GIVEN.size(3, 0)
# An agent that works steadily saves about so often.
SAVE_INTERVAL_S = 2
# A paced service may hold a change back for two minutes.
DELAY_S_MAX = 200
NOTE = "notes/0/0.md"

Step = Callable[[Pair], float]


class Row(NamedTuple):
    work: str
    strata_ms: list[float]  # for each of PROGRAMS
    git_ms: float | None = None
    unison_ms: float | None = None
    small_ms: float | None = None

    def cells(self) -> list[str]:
        own_ms = self.strata_ms[0]
        cells = [self.work, f"{own_ms:,.0f} ms",
                 f"{own_ms / self.git_ms:.2f}" if self.git_ms else "",
                 f"{own_ms / self.unison_ms:.1f}" if self.unison_ms else "",
                 f"{own_ms / self.small_ms:.2f}" if self.small_ms else ""]
        return cells + [f"{own_ms / other_ms:.2f}" for other_ms in self.strata_ms[1:]]


class ProcessRow(NamedTuple):
    work: str
    counts: list[float]  # for each of PROGRAMS

    def cells(self) -> list[str]:
        own, *others = self.counts
        return [self.work, f"{own:g} processes", "", "", "", *(f"{own / other:.2f}" for other in others)]


# --- measuring ---


def process_count(where: Path, *words: str) -> int:
    """The command and all its descendants, without their threads."""
    with tempfile.TemporaryDirectory() as traces:
        run(where, "strace", "-ff", "--trace=%process", f"--output={traces}/task", *words)
        calls = [line for trace in Path(traces).iterdir() for line in trace.read_text().splitlines()]
    return 1 + sum(bool(re.fullmatch(r"(clone3?|v?fork)\(.*= \d+", call)) and "CLONE_THREAD" not in call for call in calls)


def has_arrived(pair: Pair, name: str) -> bool:
    return (pair.b / name).read_bytes() == (pair.a / name).read_bytes()


def carry_ms(pair: Pair, name: str) -> float:
    cost = cost_ms(pair.carry)
    assert has_arrived(pair, name), "the edit has not arrived"
    return cost


def medians(step: Step, pairs: list[Pair], turns: int = TURNS) -> list[float]:
    """A first turn warms the caches, and does not count."""
    time.sleep(AGING_S)
    costs = [[step(pair) for pair in pairs] for _ in range(1 + turns)]
    return medians_of_turns(costs[1:])


def each_program(kind: type[Tracked]) -> list[Kind]:
    return [partial(kind, program) for program in PROGRAMS]


def begin_all(top: Path, note_count: int, *kinds: Kind) -> list[Pair]:
    return [begun(top, kind, note_count) for kind in kinds]


# --- edits ---


def append_line(pair: Pair, name: str) -> None:
    with open(pair.a / name, "a") as file:
        file.write(f"- written at {time.time_ns()}\n")


def append_ms(name: str, pair: Pair) -> float:
    append_line(pair, name)
    return carry_ms(pair, name)


def rewrite_ms(pair: Pair) -> float:
    (pair.a / "state.json").write_text(f'{{\n  "runs": {time.time_ns()}\n}}\n')
    return carry_ms(pair, "state.json")


def new_prices_ms(pair: Pair) -> float:
    """Each pair gets the same texts, because the last text is the seed of the next."""
    path = pair.a / "prices.json"
    chance = random.Random(path.read_bytes() if path.exists() else b"")
    entry = ' {\n  "id": %d,\n  "name": "item %d",\n  "price": %.3f,\n  "note": "some constant words about it"\n }'
    entries = (entry % (number, number, chance.uniform(0, 1000)) for number in range(JSON_ENTRIES))
    path.write_text("[\n" + ",\n".join(entries) + "\n]\n")
    return carry_ms(pair, path.name)


def await_arrival(pair: Pair) -> None:
    began = time.monotonic()
    while not has_arrived(pair, NOTE):
        assert time.monotonic() < began + DELAY_S_MAX, "an edit does not arrive"
        time.sleep(0.05)


def series_ms(top: Path, program: str, watch: str) -> float:
    """The cost of both services from their start to their end, for each edit."""
    def serve_edits() -> None:
        with running(pair.a, program, "sync", "--watch", watch), running(pair.b, program, "sync", "--watch", watch):
            for _ in range(SERIES):
                append_line(pair, NOTE)
                if watch == "auto":
                    time.sleep(SAVE_INTERVAL_S)
                else:
                    await_arrival(pair)
            await_arrival(pair)

    adopt_orphans()
    pair = begun(top, partial(Shared, program), FEW_NOTES)
    time.sleep(AGING_S)
    return cost_ms(serve_edits) / SERIES


# --- locks ---


def lock_ms(command: list[str], pair: Pair) -> float:
    """The sync that follows is not timed. It keeps one lock from paying for the edit of another."""
    assert isinstance(pair, Tracked)
    cost = cost_ms(partial(run, pair.a, pair.program, "lock", "X", "--", *command))
    carry_ms(pair, NOTE)
    return cost


def lock_process_count(top: Path, program: str, ledger_on_remote: bool) -> float:
    """The first lock does not count."""
    pair = Pair(Path(tempfile.mkdtemp(dir=top)), 0)
    pair.make_repositories()
    run(pair.a, program, "init")
    if ledger_on_remote:
        as_person(pair.a, program, "coordinator", "move", "--to-remote", "origin", "--yes", "--quiet")

    counts = []
    for _ in range(1 + LONG_TURNS):
        await_orphans()  # an earlier background process would serve this lock untraced
        counts.append(process_count(pair.a, program, "lock", "X", "--", "true"))
    return statistics.median(counts[1:])


# --- rows ---


def services(top: Path) -> Iterator[Row]:
    """Services mostly wait, so all series run in parallel. Each has a process of its own, which counts its children."""
    works = {"1s": f"an edit between two running services, in a series of {SERIES}",
             "auto": f"the same with `--watch auto`, and a save every {SAVE_INTERVAL_S} s"}
    with ProcessPoolExecutor(len(works) * len(PROGRAMS), multiprocessing.get_context("fork")) as pool:
        series = {watch: [pool.submit(series_ms, top, program, watch) for program in PROGRAMS] for watch in works}

    git_ms, unison_ms = medians(partial(append_ms, NOTE), begin_all(top, FEW_NOTES, Git, Unison), SERIES)
    for watch, work in works.items():
        yield Row(work, [one.result() for one in series[watch]], git_ms, unison_ms)


def large_json(top: Path) -> Iterator[Row]:
    """The turn that does not count creates the file."""
    pairs = begin_all(top, 1, Git, Unison, *each_program(Shared))
    git_ms, unison_ms, *strata_ms = medians(new_prices_ms, pairs, LONG_TURNS)
    size = (pairs[0].a / "prices.json").stat().st_size
    yield Row(f"a {size / 1e6:.0f} MB JSON file with every value changed, after `share`", strata_ms, git_ms, unison_ms)


def many_rewrites(top: Path) -> Iterator[Row]:
    """Only Strata gets the old versions."""
    others = begin_all(top, 1, partial(Tracked, GIVEN.strata), Git, Unison)
    old = begin_all(top, 1, *each_program(Tracked))
    for pair in old:
        run(top, str(GIVEN.build / "tests/growth/aged"), "state", str(REWRITES), str(pair.a))
        pair.carry()

    for work in (f"a rewrite of a small file after {REWRITES:,} others", "the same after `archive`"):
        small_ms, git_ms, unison_ms, *strata_ms = medians(rewrite_ms, others + old)
        yield Row(work, strata_ms, git_ms, unison_ms, small_ms)
        for pair, program in zip(old, PROGRAMS):
            for replica in (pair.a, pair.b):
                run(replica, program, "archive", "--older-than", "0")
            for _ in range(2):
                pair.carry()


def large_log(top: Path) -> Iterator[Row]:
    pairs = begin_all(top, 1, partial(Tracked, GIVEN.strata), Git, Unison, *each_program(Tracked))
    line = "- run %07d read and sorted the mail of the day, and found nothing to answer\n"
    for pair in pairs[1:]:
        (pair.a / "log.md").write_text("".join(line % number for number in range(LOG_BYTES // len(line % 0))))
        pair.carry()
    small_ms, git_ms, unison_ms, *strata_ms = medians(partial(append_ms, "log.md"), pairs)
    yield Row(f"a line appended to a log of {LOG_BYTES / 1e6:g} MB", strata_ms, git_ms, unison_ms, small_ms)


def locks(top: Path) -> Iterator[Row | ProcessRow]:
    pairs = begin_all(top, MANY_NOTES, *each_program(Shared))
    yield Row(f"`lock X -- true` among {MANY_NOTES:,} notes, after `share`", medians(partial(lock_ms, ["true"]), pairs))
    edit = ["sh", "-c", f'echo "- written by $STRATA_FENCE" >>{NOTE}']
    yield Row("the same with a command that edits one note", medians(partial(lock_ms, edit), pairs))

    for work, on_remote in (("`lock X -- true` without tracked files", False), ("the same with the ledger on the remote", True)):
        yield ProcessRow(work, [lock_process_count(top, program, on_remote) for program in PROGRAMS])


def main() -> None:
    adopt_orphans()
    measures = {"services": services, "json": large_json, "rewrites": many_rewrites, "log": large_log, "lock": locks}
    rows: list[Row | ProcessRow] = []
    for name in ARGUMENTS.only or measures:
        with fresh_home() as top:
            rows += measures[name](top)
            await_orphans()

    versions = (subprocess.check_output([program, "--version"], text=True).splitlines()[0] for program in PROGRAMS[1:])
    headings = ["Work", "Strata", "Times Git", "Times Unison", "Times a small, new file"]
    print_table(headings + [f"Times {version}" for version in versions], (row.cells() for row in rows))


if __name__ == "__main__":
    main()
