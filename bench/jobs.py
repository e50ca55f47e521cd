#!/usr/bin/env python3
"""`strata run --jobs 8` beside `make -j8`, on one graph of tasks that take a second each. Needs Linux."""
import random
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

GIVEN = setting()
STRATA = GIVEN.strata
TASKS = GIVEN.size(96, 2)
JOBS = "8"
WAITING_S = GIVEN.size(8, 1)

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
        as_person(where, STRATA, "rules", "--land", "main", "--check", "true")

    for task, after in graph.items():
        call(where, STRATA, "add", f"task {task}", *(word for t in after for word in ("--after", str(t))))
    return where


def processor_s(pid: int) -> float:
    """Of a process and its children."""
    task = Path(f"/proc/{pid}/task/{pid}")
    own = int((task / "schedstat").read_text(encoding="ascii").split()[0]) / 1e9
    return own + sum(processor_s(int(child)) for child in (task / "children").read_text(encoding="ascii").split())


def idle_share(where: Path) -> float:
    """A first task starts a job and the lander. Then the run has to wait."""
    call(where, STRATA, "add", "one more")
    words = [STRATA, "-q", "run", "--jobs", JOBS, "--follow", "--", "touch", "more"]
    with subprocess.Popen(words, cwd=where) as run:
        time.sleep(3)
        before = processor_s(run.pid)
        time.sleep(WAITING_S)
        used = processor_s(run.pid) - before
        run.terminate()
    return used / WAITING_S


def measure(top: Path) -> list[list[str]]:
    graph = make_graph()
    make_s = time_make(top, graph)

    shared = workspace(top / "shared", graph, lands=False)
    shared_s = call(shared, STRATA, "run", "--jobs", JOBS, "--", "sleep", "1")

    trees = workspace(top / "trees", graph, lands=True)
    trees_s = call(trees, STRATA, "run", "--jobs", JOBS, "--", "sh", "-c", "sleep 1; touch $STRATA_TASK")

    return [["`run` in a shared directory", f"{shared_s / make_s:.2f} times as long as `make`"],
            ["`run` with worktrees and landing", f"{trees_s / make_s:.2f} times as long as `make`"],
            ["an idle `run` with its job and its merge queue", f"{idle_share(trees):.2%} of a core"]]


def main() -> None:
    with tempfile.TemporaryDirectory() as top:
        use_home(Path(top))
        print_table([f"{TASKS} tasks, {JOBS} jobs", ""], measure(Path(top)))


if __name__ == "__main__":
    main()
