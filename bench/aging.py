#!/usr/bin/env python3
"""Counts the instructions of commands in workspaces with a long past (docs/internals/performance.md), and prints their ratios.

    bench/aging.py BUILD [--v050 PROGRAM] [--v040 PROGRAM --tracker FILE]

BUILD has `strata` and `tests/growth/aged`. The older programs must be built with the same options. Needs Valgrind.
"""
import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path

PERSON = Path(__file__).resolve().parent.parent / "tests/compat/tools.py"
NOTHING_READY = 5


def run(*words: object) -> None:
    status = subprocess.run([str(word) for word in words], capture_output=True, check=False)
    if status.returncode not in (0, NOTHING_READY):
        sys.exit(f"failed: {words}\n{status.stderr.decode()}")


def instructions(program: Path, place: str, line: str) -> int:
    run("valgrind", "--tool=callgrind", "--callgrind-out-file=counted", program, "-C", place, "--agent", "ann", *line.split())
    return int(Path("counted").read_text(encoding="utf-8").split("\nsummary: ")[1].split()[0])


def workspace(program: Path, place: str) -> str:
    Path(place).mkdir()
    run(program, "init", "--new", place)
    return place


def aged(build: Path, kind: str, count: int) -> str:
    place = workspace(build / "strata", f"{kind}-{count}")
    if kind != "hourly":
        run(sys.executable, PERSON, "person", build / "strata", "-C", place, "rules", "--check", "true")
    run(build / "tests/growth/aged", kind, count, place)
    run(build / "strata", "-C", place, "status")
    return place


def adopted(program: Path, place: str) -> str:
    tasks = "".join(f"- [ ] mend the part number {n} of the parser\n" for n in range(5_000))
    Path(workspace(program, place), "QUEUE.md").write_text(f"## Ready\n\n{tasks}\n## In progress\n\n## Done\n", encoding="utf-8")
    run(program, "-C", place, "view", "add", "queue", "--adopt")
    run(program, "-C", place, "--agent", "bob", "next")
    return place


def row(what: str, count: int, beside: int, goal: float) -> None:
    print(f"| {what} | {count / 1e6:,.1f} | {beside / 1e6:,.1f} | {count / beside:.2f} | {goal} |", flush=True)


def measure(args: argparse.Namespace) -> None:
    program = args.build / "strata"
    print("| command | millions | beside | ratio | goal |\n" + "|---" * 5 + "|")

    # A listing shows 50 tasks, so the short queue fills one.
    for kind, few, many, lines, goal in (("landed", 1, 10_000, ("status", "pending"), 1.3),
                                         ("waiting", 50, 8_000, ("next", "list", "show 1"), 2)):
        small, large = aged(args.build, kind, few), aged(args.build, kind, many)
        for line in lines:
            row(f"`{line}`, {many:,} {kind} tasks beside {few}",
                instructions(program, large, line), instructions(program, small, line), goal)

    year = aged(args.build, "hourly", 52 * 7 * 24)
    row("`report --since 52w` of an hourly task, beside `list --all --limit 0`",
        instructions(program, year, "report --since 52w"), instructions(program, year, "list --all --limit 0"), 2)

    if args.v050:
        row("`next` in an adopted file of 5,000 tasks, beside 0.5.0", instructions(program, adopted(program, "new"), "next"),
            instructions(args.v050, adopted(args.v050, "old"), "next"), 0.33)

    if args.v040 and args.tracker:
        line = f"import --format beads {args.tracker}"
        row("`import` of a tracker, beside 0.4.0", instructions(program, workspace(program, "now"), line),
            instructions(args.v040, workspace(args.v040, "then"), line), 1.2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("build", "--v050", "--v040", "--tracker"):
        parser.add_argument(name, type=lambda path: Path(path).resolve())
    args = parser.parse_args()

    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        os.environ.pop("STRATA_AGENT", None)
        os.environ.update(HOME=scratch, XDG_STATE_HOME=scratch, XDG_CONFIG_HOME=scratch)
        measure(args)
        os.chdir("/")


if __name__ == "__main__":
    main()
