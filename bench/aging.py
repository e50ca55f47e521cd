#!/usr/bin/env python3
"""Counts the instructions of commands in workspaces with a long past, beside young ones. Needs Valgrind."""
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from benchmark import Setting, as_person, print_table, setting, use_home

NOTHING_READY = 5


def run(*words: object) -> None:
    status = subprocess.run([str(word) for word in words], capture_output=True, check=False)
    if status.returncode not in (0, NOTHING_READY):
        sys.exit(f"failed: {words}\n{status.stderr.decode()}")


def instructions(given: Setting, place: str, line: str) -> int:
    run("valgrind", "--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=counted",
        given.strata, "-C", place, "--agent", "ann", *line.split())
    return int(Path("counted").read_text(encoding="utf-8").split("\nsummary: ")[1].split()[0])


def aged(given: Setting, kind: str, count: int) -> str:
    place = f"{kind}-{count}"
    Path(place).mkdir()
    run(given.strata, "init", "--new", place)
    if kind != "hourly":
        as_person(Path(place), given.strata, "rules", "--check", "true")

    run(given.build / "tests/growth/aged", kind, count, place)
    run(given.strata, "-C", place, "status")
    return place


def rows(given: Setting) -> Iterator[list[str]]:
    # A listing shows 50 tasks, so the short queue fills one.
    for kind, words, few, many, lines in (
            ("landed", "have landed", 1, given.size(10_000, 2), ("status", "pending")),
            ("waiting", "wait to land", 50, given.size(8_000, 51), ("next", "list", "show 1"))):
        young, old = aged(given, kind, few), aged(given, kind, many)
        for line in lines:
            ratio = instructions(given, old, line) / instructions(given, young, line)
            yield [f"`{line}`", f"{many:,} tasks {words}", str(few), f"{ratio:.2f}"]

    year = aged(given, "hourly", given.size(52 * 7 * 24, 2))
    report, listing = "report --since 52w", "list --all --limit 0"
    ratio = instructions(given, year, report) / instructions(given, year, listing)
    yield [f"`{report}`", "a year of an hourly task", f"`{listing}`", f"{ratio:.2f}"]


def main() -> None:
    given = setting()
    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        use_home(Path(scratch))
        print_table(["Command", "Workspace", "Compared with", "Ratio of instructions"], rows(given))


if __name__ == "__main__":
    main()
