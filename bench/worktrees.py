#!/usr/bin/env python3
"""How the time of a run grows with the repository: twelve 5-second tasks on 4 jobs, ideally 15 s.

Each task adds a file. The setup and the check do almost nothing, and the setups are counted. The time is that of the whole
command, with its trial and its clean-up. The arms:

  cold   the first run with --reuse-trees
  warm   the next run
  fresh  the first run without that rule
  loop   a shell loop that adds, rebases, checks, merges and removes a worktree for each task
"""
import argparse
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from benchmark import Setting, argument_parser, as_person, print_table, use_home

ARMS = {"warm": "`--reuse-trees`, warm", "cold": "`--reuse-trees`, cold", "fresh": "without reuse", "loop": "shell loop"}
SETUP = 'pwd >>"$HOME/setups"; mkdir -p deps; cp needs deps'
CHECK = "test -e deps/needs"
LOOP = """
export STRATA_TASK=$1
main=$PWD
flock ../list-lock git worktree add -q --no-checkout -b task-$1 ../tree-$1 main
cd ../tree-$1
git checkout -qf
sh -c "$SETUP"
sh -c "$AGENT"
git add -A
git commit -qm "task $1"
flock ../merge-lock sh -ec 'git rebase -q main; sh -c "$CHECK"; git -C "$0" merge -q --ff-only $1' "$main" task-$1
cd "$main"
rm -rf ../tree-$1
flock ../list-lock git worktree remove ../tree-$1
"""


def arguments() -> argparse.Namespace:
    parser = argument_parser()
    parser.add_argument("--arms", nargs="+", choices=ARMS, default=list(ARMS))
    parser.add_argument("--files", nargs="+", type=int, help="default: 5000 50000")
    return parser.parse_args()


CHOSEN = arguments()
GIVEN = Setting(CHOSEN.build.resolve(), CHOSEN.small)
TASKS = GIVEN.size(12, 2)
JOBS = GIVEN.size(4, 2)
TASK_S = GIVEN.size(5000, 100) / 1000
AGENT = f"sleep {TASK_S}; echo done >task-$STRATA_TASK"


def run(where: Path, *words: str, text: str = "") -> str:
    done = subprocess.run(words, cwd=where, input=text, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def repository(home: Path, file_count: int) -> Path:
    use_home(home)
    files = {f"dir{i // 100}/file{i}.txt": f"{i}\n" for i in range(file_count)} | {".gitignore": "deps\n", "needs": "1\n"}
    stream = "commit refs/heads/main\ncommitter Ann <ann@example.org> 1700000000 +0000\ndata 5\nBegin\n"
    stream += "".join(f"M 644 inline {path}\ndata {len(text)}\n{text}\n" for path, text in files.items())

    project = home / "project"
    run(home, "git", "init", "-q", "-b", "main", str(project))
    run(project, "git", "fast-import", "--quiet", text=stream)
    run(project, "git", "reset", "-q", "--hard")
    return project


def cpu_seconds() -> float:
    times = os.times()
    return times.children_user + times.children_system


def timed(project: Path, *words: str, text: str = "") -> list[str]:
    log = project.parent / "setups"
    log.write_text("")
    landed = len(list(project.glob("task-*")))
    if not GIVEN.small:
        os.sync()  # or the last arm's writes would slow this one

    began, cpu_before = time.perf_counter(), cpu_seconds()
    run(project, *words, text=text)
    seconds = time.perf_counter() - began

    assert len(list(project.glob("task-*"))) == landed + TASKS
    setups = log.read_text().splitlines()
    return [f"{seconds:.1f} s", f"{seconds / (TASKS / JOBS * TASK_S):.2f}", f"{cpu_seconds() - cpu_before:.1f} s",
            str(len(setups)), str(len(set(setups)))]


def strata_run(project: Path) -> list[str]:
    for number in range(TASKS):
        run(project, GIVEN.strata, "add", f"task {number}")
    return timed(project, GIVEN.strata, "run", "--jobs", str(JOBS), "--", "sh", "-c", AGENT)


def measure(project: Path, arm: str) -> Iterator[tuple[str, list[str]]]:
    if arm == "loop":
        os.environ.update(SETUP=SETUP, CHECK=CHECK, AGENT=AGENT)
        yield arm, timed(project, "xargs", "-n1", f"-P{JOBS}", "sh", "-ec", LOOP, "-", text=" ".join(map(str, range(TASKS))))
        return

    run(project, GIVEN.strata, "init")
    reuse = ["--reuse-trees"] if arm == "cold" else []
    as_person(project, GIVEN.strata, "rules", "--land", "main", "--check", CHECK, "--setup", SETUP, "--setup-when", "needs", *reuse)
    yield arm, strata_run(project)
    if reuse and "warm" in CHOSEN.arms:
        yield "warm", strata_run(project)


def rows() -> Iterator[list[str]]:
    first_runs = sorted({"cold" if arm == "warm" else arm for arm in CHOSEN.arms})
    for file_count in CHOSEN.files or ([10] if GIVEN.small else [5000, 50_000]):
        for first in first_runs:
            with tempfile.TemporaryDirectory() as home:
                for arm, figures in measure(repository(Path(home), file_count), first):
                    yield [f"{file_count:,}", ARMS[arm], *figures]


if __name__ == "__main__":
    print_table(["Files", "Worktrees", "The run", "Times the ideal", "CPU", "Setups", "Worktrees set up"], rows())
