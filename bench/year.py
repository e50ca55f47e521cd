#!/usr/bin/env python3
"""Replays a year of a fleet (tests/lib/storage/year.c), and times everyday commands on its first and last day.

    bench/year.py BUILD [DIRECTORY]      DIRECTORY keeps the two workspaces, for the next run
"""

import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

ROUNDS = 100
DAYS = ["day-1", "day-365"]
COMMANDS = ["fact get service-1 note-1", "fact set service-1 note-1 {n}", "add task-{n}", "next", "done {task}",
            "prime"]


def run(program: Path, where: Path, command: str) -> tuple[str, float]:
    """Returns the output, and the processor time in milliseconds."""
    with subprocess.Popen([program, "--agent", "agent0", "--quiet", *command.split()], cwd=where,
                          stdout=subprocess.PIPE, text=True) as child:
        assert child.stdout is not None
        output = child.stdout.read()
        _, status, usage = os.wait4(child.pid, 0)
    if status != 0:
        sys.exit(f"strata {command} failed in {where}")
    return output.strip(), (usage.ru_utime + usage.ru_stime) * 1000


def take_over(program: Path, saved: Path, where: Path) -> None:
    """A copied workspace decides only after a person has moved the role there."""
    shutil.copytree(saved, where)
    (where / ".strata/archive-rule").unlink()
    tools = Path(__file__).resolve().parent.parent / "tests/compat/tools.py"
    subprocess.run([sys.executable, tools, "person", program, "coordinator", "move", "--force", "--reason", "bench"],
                   cwd=where, check=True, stdout=subprocess.DEVNULL)


def measure(build: Path, saved: Path, work: Path) -> None:
    if not (saved / DAYS[-1]).exists():
        saved.mkdir(exist_ok=True)
        subprocess.run(["ninja", "-C", build, "strata", "tests/lib/storage/year"], check=True, stdout=subprocess.DEVNULL)
        subprocess.run([build / "tests/lib/storage/year", "365", saved], check=True)
    times: dict[tuple[str, str], list[float]] = {}
    task = ""
    for day in DAYS:
        take_over(build / "strata", saved / day, work / day)
    for n in range(ROUNDS):
        for day in DAYS:
            for command in COMMANDS:
                output, ms = run(build / "strata", work / day, command.format(n=n, task=task))
                task = output if command.startswith("add") else task
                times.setdefault((command, day), []).append(ms)
    print(f"{'median processor time, ms':32}", *(f"{day:>8}" for day in DAYS))
    for command in COMMANDS:
        print(f"{command:32}", *(f"{statistics.median(times[command, day]):8.2f}" for day in DAYS))


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as scratch:
        kept = Path(sys.argv[2] if len(sys.argv) > 2 else f"{scratch}/saved").resolve()
        measure(Path(sys.argv[1]).resolve(), kept, Path(scratch))
