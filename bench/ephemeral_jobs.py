#!/usr/bin/env python3
"""Jobs in a row, each a shallow clone with `init --ephemeral`, a `once` and a fact. No lasting clone is online."""
import os
import re
import shutil
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import argument_parser, as_person, print_table, use_home

SAMPLE = 5  # jobs for each row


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
    run(home / "hub", "git", "config", "gc.autoDetach", "false")
    run(home, "git", "init", "-q", "-b", "main", "desk")
    run(desk, "git", "remote", "add", "origin", f"file://{home}/hub")
    run(desk, strata, "init", "--name", "desk")
    as_person(desk, strata, "coordinator", "move", "--to-remote", "origin", "--yes", "--quiet")
    run(desk, "sh", "-c", "git add .strata-ledger && git commit -qm Begin && git push -q origin main")


def run_job(home: Path, strata: str, number: int) -> tuple[float, int]:
    """Its seconds without the checkout, and the round trips of its `init` and `once`."""
    root, trace = home / f"job-{number:06}", home / "trace"
    run(home, "git", "clone", "-q", "--depth=1", f"file://{home}/hub", root.name)
    trace.write_text("")

    began = time.monotonic()
    run(root, strata, "init", "--ephemeral", "--name", root.name, trace=trace)
    run(root, strata, "once", "--key", root.name, "--", "true", trace=trace)
    run(root, strata, "fact", "set", "build", "last", root.name)
    took_s = time.monotonic() - began

    shutil.rmtree(root, ignore_errors=True)  # its background process may still write
    return took_s, len(re.findall(r"built-in: git (?:fetch|push|ls-remote)", trace.read_text()))


def measure(home: Path, strata: str, first: int) -> list[str]:
    """The medians. So the job that archives, one in about thirty, does not show."""
    jobs = []
    for number in range(first, first + SAMPLE):
        tips = run(home / "hub", "git", "for-each-ref", "--format=%(objectname)").split()
        took_s, trips = run_job(home, strata, number)
        jobs.append((took_s, bytes_since(home / "hub", tips), trips))

    seconds, sizes, round_trips = (statistics.median(column) for column in zip(*jobs))
    return [f"{1000 * seconds:.0f} ms", f"{sizes:,}", f"{round_trips}"]


def rows_of(strata: str, count: int, archives: bool) -> list[list[str]]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        home = Path(temporary)
        use_home(home)
        found_project(home, strata)
        if archives:
            as_person(home / "desk", strata, "archive", "auto", "--older-than=1ms", "--drop", "--yes", "--quiet")
        shutil.rmtree(home / "desk", ignore_errors=True)

        rows = []
        for begin, first in ((1, 10), (10 + SAMPLE, count - SAMPLE + 1)):
            for number in range(begin, first):
                run_job(home, strata, number)
            rows.append(["on" if archives else "off", f"{first:,} to {first + SAMPLE - 1:,}", *measure(home, strata, first)])
        return rows


def main() -> None:
    parser = argument_parser()
    parser.add_argument("--jobs", type=int, default=5000, help="with automatic archiving; a tenth of them run without")
    arguments = parser.parse_args()
    strata = str(arguments.build.resolve() / "strata")
    count = 20 if arguments.small else arguments.jobs

    rows = rows_of(strata, max(20, count // 10), archives=False) + rows_of(strata, count, archives=True)
    print_table(["Automatic archiving", "Jobs", "Time of a job", "Bytes added", "Round trips of `init` and `once`"], rows)


if __name__ == "__main__":
    main()
