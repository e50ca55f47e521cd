#!/usr/bin/env python3
"""A night beside its ideal time, if the check is as long as a task.

A night has 16 tasks and 4 jobs. Each task and each check takes 3 s. Without any queue, that is four rounds of tasks and
one last check. If each fifth task fails its check once, 19 agents need five rounds.
"""
import math
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import Setting, as_person, print_table, setting, use_home

TASKS = 16
JOBS = 4

CHECK = "sleep {seconds}; ! grep -qs broken work-*"
AGENT = """
cat >/dev/null
[ -e $HOME/first-agent ] || touch $HOME/first-agent
sleep {seconds}
if rm $HOME/fails-$STRATA_TASK 2>/dev/null; then echo broken; else echo sound; fi >work-$STRATA_TASK
"""


def run(where: Path, *words: str) -> str:
    return subprocess.run(words, cwd=where, check=True, input="", capture_output=True, text=True).stdout.strip()


def make_project(strata: str, home: Path, rules: list[str], failing: range) -> Path:
    project = home / "project"
    run(home, "git", "init", "-q", "-b", "main", "project")
    run(project, "git", "commit", "-q", "--allow-empty", "-m", "start")
    run(project, strata, "init")
    as_person(project, strata, "rules", "--land", "main", *rules)

    for task in range(1, TASKS + 1):
        run(project, strata, "add", f"task {task}")
    for task in failing:
        (home / f"fails-{task}").touch()
    return project


def night(given: Setting, check_jobs: int, failing: range) -> list[str]:
    """Its row of the table."""
    seconds = 0.1 if given.small else 3
    rules = ["--check", CHECK.format(seconds=seconds), "--check-jobs", str(check_jobs)]
    with tempfile.TemporaryDirectory() as top:
        home = Path(top)
        use_home(home)
        project = make_project(given.strata, home, rules, failing)

        began = time.time()
        run(project, given.strata, "run", "--jobs", str(JOBS), "--", "sh", "-c", AGENT.format(seconds=seconds))
        ended = time.time()
        first_agent = (home / "first-agent").stat().st_mtime
        assert run(project, "git", "grep", "-h", "", "main", "--", "work-*").split() == ["sound"] * TASKS

    ideal = (math.ceil((TASKS + len(failing)) / JOBS) + 1) * seconds
    ratios = [f"{(ended - start) / ideal:.2f}" for start in (began, first_agent)]
    return [str(check_jobs), str(len(failing)), *ratios]


def main() -> None:
    given = setting()
    none, a_fifth = range(0), range(3, TASKS, 5)
    print_table(["Parallel checks", "Tasks that fail their check once", "The run, times its ideal time",
                 "From the first agent's start"],
                [night(given, check_jobs, failing) for check_jobs in (JOBS, 1) for failing in (none, a_fifth)])


if __name__ == "__main__":
    main()
