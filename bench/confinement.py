#!/usr/bin/env python3
"""confinement.py - what the rule --confine adds to an attempt.

    bench/confinement.py build/strata [TASKS]

One job works through TASKS (20) tasks whose agent writes one file. The attempt lasts from the task's start until it is
handed in. The whole night also has each landing and its check. Nights with and without the rule take turns, and the best
of each kind counts. Exits with 1 if the rule adds more than 50 ms to an attempt.
"""
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
TASKS = int(sys.argv[2]) if len(sys.argv) > 2 else 20
ROUNDS = 3
ADDED_MS_MAX = 50


def run(where: Path, *words: str, stdin: int = subprocess.DEVNULL) -> None:
    subprocess.run(words, cwd=where, check=True, stdin=stdin, capture_output=True)


def make_project(home: Path, rules: list[str]) -> Path:
    project = home / "project"
    (home / ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n", encoding="utf-8")
    run(home, "git", "init", "-q", "-b", "main", "project")
    run(project, "git", "commit", "-q", "--allow-empty", "-m", "start")
    run(project, STRATA, "init")

    keyboard, terminal = os.openpty()
    run(project, STRATA, "rules", "--land", "main", "--check", "true", *rules, stdin=terminal)
    os.close(terminal)
    os.close(keyboard)

    # Each task waits for the one before it, so no landing runs beside an attempt.
    run(project, STRATA, "add", "task 1")
    for task in range(2, TASKS + 1):
        run(project, STRATA, "add", f"task {task}", "--after", str(task - 1))
    return project


def night(rules: list[str]) -> tuple[float, float]:
    """The median attempt, and the night for each task. Milliseconds."""
    with tempfile.TemporaryDirectory() as top:
        os.environ["HOME"] = top
        project = make_project(Path(top), rules)
        command = [STRATA, "run", "--json", "--jobs", "1", "--", "sh", "-c", "echo work >work-$STRATA_TASK"]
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
        return 1000 * statistics.median(attempts), 1000 * (time.perf_counter() - began) / TASKS


def main() -> int:
    os.environ.pop("XDG_STATE_HOME", None)
    rounds = [(night([]), night(["--confine"])) for _ in range(ROUNDS)]
    free = min(pair[0] for pair in rounds)
    confined = min(pair[1] for pair in rounds)

    for index, name in enumerate(["an attempt", "a task with its landing"]):
        print(f"{name}: {free[index]:.0f} ms, confined {confined[index]:.0f} ms")
    return int(confined[0] - free[0] > ADDED_MS_MAX)


if __name__ == "__main__":
    sys.exit(main())
