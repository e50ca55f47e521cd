#!/usr/bin/env python3
"""jobs.py - `strata run --jobs 8` beside `make -j8`, on the same graph of tasks that take a second each.

    bench/jobs.py build/strata [TASKS]

Prints the time of each, also with work trees and landing, and the share of a core that a waiting run uses
(Linux only). The workspaces are in TMPDIR.
"""
import os
import pty
import random
import subprocess
import sys
import tempfile
import time
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
TASKS = int(sys.argv[2]) if len(sys.argv) > 2 else 200
JOBS = "8"
WAITING_S = 20

Graph = dict[int, list[int]]


def call(where: Path, *words: str) -> float:
    """Seconds."""
    start = time.perf_counter()
    subprocess.run(words, cwd=where, check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return time.perf_counter() - start


def make_graph() -> Graph:
    """Each task waits for up to three earlier ones."""
    choices = random.Random(1)
    graph: Graph = {}
    for task in range(1, TASKS + 1):
        earlier = range(max(1, task - 40), task - 7)
        graph[task] = choices.sample(earlier, min(len(earlier), choices.randint(1, 3)))
    return graph


def time_make(where: Path, graph: Graph) -> float:
    rules = [f"all: {' '.join(f't{task}' for task in graph)}\n"]
    rules += [f"t{task}: {' '.join(f't{t}' for t in after)}\n\tsleep 1\n" for task, after in graph.items()]
    (where / "Makefile").write_text("".join(rules), encoding="utf-8")
    return call(where, "make", "-j" + JOBS)


def workspace(where: Path, graph: Graph, lands: bool) -> Path:
    where.mkdir()
    if lands:
        call(where, "git", "init", "-b", "main")
    call(where, STRATA, "init", "--new")
    if lands:
        call(where, "git", "add", "-A")
        call(where, "git", "commit", "-m", "start", "--allow-empty")
        _, terminal = pty.openpty()
        subprocess.run([STRATA, "-q", "rules", "--land", "main", "--check", "true"], cwd=where, check=True, stdin=terminal)

    for task, after in graph.items():
        call(where, STRATA, "add", f"task {task}", *(word for t in after for word in ("--after", str(t))))
    return where


def processor_s(pid: int) -> float:
    """Of a process and its children."""
    task = Path(f"/proc/{pid}/task/{pid}")
    own = int((task / "schedstat").read_text(encoding="ascii").split()[0]) / 1e9
    return own + sum(processor_s(int(child)) for child in (task / "children").read_text(encoding="ascii").split())


def waiting_share(where: Path, *options: str) -> float:
    """A first task starts a job, and the lander if there is one. Then the run has to wait."""
    call(where, STRATA, "add", "one more")
    words = [STRATA, "-q", "run", "--jobs", JOBS, *options, "--", "touch", "more"]
    with subprocess.Popen(words, cwd=where) as run:
        time.sleep(3)
        before = processor_s(run.pid)
        time.sleep(WAITING_S)
        used = processor_s(run.pid) - before
        run.terminate()
    return used / WAITING_S


def main(top: Path) -> None:
    graph = make_graph()
    make_s = time_make(top, graph)
    print(f"make -j{JOBS}: {make_s:.1f} s")

    shared = workspace(top / "shared", graph, lands=False)
    shared_s = call(shared, STRATA, "run", "--jobs", JOBS, "--", "sleep", "1")
    print(f"run: {shared_s:.1f} s, {shared_s / make_s:.2f} times as long (goal: 1.15)")

    trees = workspace(top / "trees", graph, lands=True)
    trees_s = call(trees, STRATA, "run", "--jobs", JOBS, "--", "sh", "-c", "sleep 1; touch $STRATA_TASK")
    print(f"run with work trees and landing: {trees_s:.1f} s, {trees_s / make_s:.2f} times as long")

    if sys.platform == "linux":
        print(f"idle, with its lander: {waiting_share(trees, '--follow'):.2%} of a core (goal: 0.5%)")
        paused = workspace(top / "paused", graph, lands=False)
        call(paused, STRATA, "pause")
        print(f"paused: {waiting_share(paused):.2%} of a core (goal: 0.5%)")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as name:
        search_path = os.environ["PATH"]
        os.environ.clear()
        os.environ.update(PATH=search_path, HOME=name)
        call(Path(name), "git", "config", "--global", "user.name", "bench")
        call(Path(name), "git", "config", "--global", "user.email", "bench@example.org")
        main(Path(name))
