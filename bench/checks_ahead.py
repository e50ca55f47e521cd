#!/usr/bin/env python3
"""checks_ahead.py - how much longer a night takes than it must, if the check is as long as a task.

    bench/checks_ahead.py build/strata [SECONDS]

A night has 16 tasks and 4 jobs. Each task and each check takes SECONDS (3). Without any queue, that is four rounds of
tasks and one last check. The nights run with one check at a time, and with `--check-jobs 4`. Then each fifth task fails
its check once, so 19 agents need five rounds. Exits with 1 if the night without failures takes more than 1.3 times as
long as it must with `--check-jobs 4`.
"""
import math
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
SECONDS = float(sys.argv[2]) if len(sys.argv) > 2 else 3
TASKS = 16
JOBS = 4
RATIO_MAX = 1.3

CHECK = f"echo >>$HOME/checks; sleep {SECONDS}; ! grep -qs broken work-*"
AGENT = f"""
cat >/dev/null
echo >>$HOME/agents
[ -e $HOME/first-agent ] || touch $HOME/first-agent
sleep {SECONDS}
if rm $HOME/fails-$STRATA_TASK 2>/dev/null; then echo broken; else echo sound; fi >work-$STRATA_TASK
"""


def run(where: Path, *words: str) -> str:
    return subprocess.run(words, cwd=where, check=True, input="", capture_output=True, text=True).stdout.strip()


def set_rules(project: Path, check_jobs: int) -> None:
    """Only a person at a terminal may."""
    keyboard, terminal = os.openpty()
    rules = [STRATA, "rules", "--land", "main", "--check", CHECK, "--check-jobs", str(check_jobs)]
    subprocess.run(rules, cwd=project, check=True, stdin=terminal, stdout=subprocess.DEVNULL)
    os.close(terminal)
    os.close(keyboard)


def make_project(home: Path, check_jobs: int, failing: range) -> Path:
    project = home / "project"
    (home / ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n", encoding="utf-8")
    run(home, "git", "init", "-q", "-b", "main", "project")
    run(project, "git", "commit", "-q", "--allow-empty", "-m", "start")
    run(project, STRATA, "init")
    set_rules(project, check_jobs)

    for task in range(1, TASKS + 1):
        run(project, STRATA, "add", f"task {task}")
    for task in failing:
        (home / f"fails-{task}").touch()
    return project


def night(check_jobs: int, failing: range) -> float:
    """Prints its figures, and returns its ratio."""
    with tempfile.TemporaryDirectory() as top:
        home = Path(top)
        os.environ["HOME"] = top
        project = make_project(home, check_jobs, failing)

        began = time.perf_counter()
        run(project, STRATA, "run", "--jobs", str(JOBS), "--", "sh", "-c", AGENT)
        taken = time.perf_counter() - began
        before_agents = taken - (time.time() - (home / "first-agent").stat().st_mtime)

        assert run(project, "git", "grep", "-h", "", "main", "--", "work-*").split() == ["sound"] * TASKS
        agents, checks = ((home / name).stat().st_size for name in ("agents", "checks"))

    least = (math.ceil((TASKS + len(failing)) / JOBS) + 1) * SECONDS
    print(
        f"--check-jobs {check_jobs}, {len(failing)} of {TASKS} tasks fail once: {taken:.1f} s,",
        f"without a queue {least:.0f} s, ratio {taken / least:.2f}; {agents} agents, {checks} checks;",
        f"the first agent began after {before_agents:.1f} s",
        flush=True,
    )
    return taken / least


def main() -> None:
    path = os.environ["PATH"]
    os.environ.clear()
    os.environ.update(PATH=path, GIT_CONFIG_NOSYSTEM="1")

    none, a_fifth = range(0), range(3, TASKS, 5)
    ratio = night(JOBS, none)
    night(JOBS, a_fifth)
    night(1, none)
    night(1, a_fifth)
    sys.exit(ratio > RATIO_MAX)


if __name__ == "__main__":
    main()
