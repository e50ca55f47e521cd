#!/usr/bin/env python3
"""Jobs in a row, each a shallow clone with `init --ephemeral`, a `once` and a fact. No lasting clone is online.

A row has the medians of five jobs, and the most that any job since the previous row has cost, which is one that archives.
Processor time includes Git on both sides, but not the checkout or the background process. 5,000 jobs take about an hour.
"""
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from benchmark import argument_parser, as_person, print_table, use_home

SAMPLE = 5  # jobs for each row
ROWS_AT = (12, 100, 300, 500, 1000, 2000, 3000, 4000)  # the last job of a row
JOBS_BETWEEN_GC = 100


class Cost(NamedTuple):
    wall_s: float
    processor_s: float
    round_trips: int  # of `init` and `once`


def run(where: Path, *words: str, trace: Path | None = None) -> str:
    env = {**os.environ, "GIT_TRACE": str(trace)} if trace else None
    return subprocess.check_output(words, cwd=where, env=env, text=True)


def bytes_since(hub: Path, tips: list[str]) -> int:
    objects = run(hub, "git", "rev-list", "--objects", "--no-object-names", "--all", "--not", *tips)
    sizes = subprocess.check_output(["git", "cat-file", "--batch-check=%(objectsize)"], cwd=hub, input=objects, text=True)
    return sum(map(int, sizes.split()))


def found_project(home: Path, strata: str) -> None:
    desk = home / "desk"
    run(home, "git", "init", "-q", "--bare", "-b", "main", "hub")
    run(home / "hub", "git", "config", "receive.autogc", "false")  # a host does that outside the push
    run(home, "git", "init", "-q", "-b", "main", "desk")
    run(desk, "git", "remote", "add", "origin", f"file://{home}/hub")
    run(desk, strata, "init", "--name", "desk")
    as_person(desk, strata, "coordinator", "move", "--to-remote", "origin", "--yes", "--quiet")
    run(desk, "sh", "-c", "git add .strata-ledger && git commit -qm Begin && git push -q origin main")


def processor_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run_job(home: Path, strata: str, number: int) -> Cost:
    root, trace = home / f"job-{number:06}", home / "trace"
    run(home, "git", "clone", "-q", "--depth=1", "--template=", f"file://{home}/hub", root.name)
    trace.write_text("")

    began, used_s = time.monotonic(), processor_s()
    run(root, strata, "init", "--ephemeral", "--name", root.name, trace=trace)
    run(root, strata, "once", "--key", root.name, "--", "true", trace=trace)
    run(root, strata, "fact", "set", "build", "last", root.name)
    cost = Cost(time.monotonic() - began, processor_s() - used_s,
                len(re.findall(r"built-in: git (?:fetch|push|ls-remote)", trace.read_text())))

    shutil.rmtree(root, ignore_errors=True)  # its background process may still write
    if number % JOBS_BETWEEN_GC == JOBS_BETWEEN_GC // 2:
        run(home / "hub", "git", "gc", "--quiet", "--prune=now")
    return cost


def run_row(home: Path, strata: str, numbers: range) -> list[str]:
    costs = [run_job(home, strata, number) for number in numbers[:-SAMPLE]]
    sizes = []
    for number in numbers[-SAMPLE:]:
        tips = run(home / "hub", "git", "for-each-ref", "--format=%(objectname)").split()
        costs.append(run_job(home, strata, number))
        sizes.append(bytes_since(home / "hub", tips))

    wall_s, used_s, round_trips = (statistics.median(column) for column in zip(*costs[-SAMPLE:]))
    return [f"{numbers[-SAMPLE]:,} to {numbers[-1]:,}", f"{wall_s:.2f} s", f"{used_s:.2f} s",
            f"{max(cost.processor_s for cost in costs):.2f} s", f"{statistics.median(sizes):,}", f"{round_trips}"]


def rows_of(strata: str, count: int, archives: bool) -> Iterator[list[str]]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        home = Path(temporary)
        use_home(home)
        found_project(home, strata)
        if archives:
            as_person(home / "desk", strata, "archive", "auto", "--older-than=1ms", "--drop", "--yes", "--quiet")
        shutil.rmtree(home / "desk", ignore_errors=True)

        first = 1
        for last in (*(last for last in ROWS_AT if last + SAMPLE <= count), count):
            yield run_row(home, strata, range(first, last + 1))
            sys.stdout.flush()
            first = last + 1


def main() -> None:
    parser = argument_parser()
    parser.add_argument("--jobs", type=int, default=5000)
    parser.add_argument("--no-archiving", action="store_true")
    arguments = parser.parse_args()
    strata = str(arguments.build.resolve() / "strata")

    rows = rows_of(strata, SAMPLE if arguments.small else max(SAMPLE, arguments.jobs), not arguments.no_archiving)
    print_table(["Jobs", "Time", "Processor time", "Most processor time", "Bytes added", "Round trips of `init` and `once`"], rows)


if __name__ == "__main__":
    main()
