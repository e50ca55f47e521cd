#!/usr/bin/env python3
"""What the rule --confine adds to an attempt.

One job works through tasks whose agent writes one file. The attempt lasts from the task's start until it is handed in.
The whole night also has each landing and its check. Nights with and without the rule take turns, and the best of each
kind counts.
"""
import json
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

ROUNDS = 3


def run(where: Path, *words: str) -> None:
    subprocess.run(words, cwd=where, check=True, stdin=subprocess.DEVNULL, capture_output=True)


def make_project(strata: str, home: Path, tasks: int, rules: list[str]) -> Path:
    project = home / "project"
    run(home, "git", "init", "-q", "-b", "main", "project")
    run(project, "git", "commit", "-q", "--allow-empty", "-m", "start")
    run(project, strata, "init")
    as_person(project, strata, "rules", "--land", "main", "--check", "true", *rules)

    # Each task waits for the one before it, so no landing runs beside an attempt.
    run(project, strata, "add", "task 1")
    for task in range(2, tasks + 1):
        run(project, strata, "add", f"task {task}", "--after", str(task - 1))
    return project


def night(strata: str, tasks: int, rules: list[str]) -> tuple[float, float]:
    """The median attempt, and the night for each task. Milliseconds."""
    with tempfile.TemporaryDirectory() as top:
        use_home(Path(top))
        project = make_project(strata, Path(top), tasks, rules)
        command = [strata, "run", "--json", "--jobs", "1", "--", "sh", "-c", "echo work >work-$STRATA_TASK"]
        attempts = []

        began = started = time.perf_counter()
        with subprocess.Popen(command, cwd=project, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
            for line in process.stdout or []:
                event = json.loads(line).get("event")
                if event == "started":
                    started = time.perf_counter()
                elif event == "handed_in":
                    attempts.append(time.perf_counter() - started)
        if process.returncode != 0:
            sys.exit("the night has failed")
        return 1000 * statistics.median(attempts), 1000 * (time.perf_counter() - began) / tasks


def main() -> None:
    given = setting()
    tasks = given.size(10, 1)
    rounds = [(night(given.strata, tasks, []), night(given.strata, tasks, ["--confine"])) for _ in range(ROUNDS)]
    free = min(pair[0] for pair in rounds)
    confined = min(pair[1] for pair in rounds)

    print_table(["", "Without the sandbox", "The sandbox adds"],
                ([name, f"{free[index]:.0f} ms", f"{confined[index] - free[index]:.0f} ms"]
                 for index, name in enumerate(["an attempt", "a task with its landing"])))


if __name__ == "__main__":
    main()
