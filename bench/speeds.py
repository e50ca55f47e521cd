#!/usr/bin/env python3
"""Times single commands as whole processes, beside `git --version`. peers.py has `add`, `show`, `list` and `done`."""
import json
import os
import shutil
import statistics
import subprocess
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

from benchmark import Setting, print_table, setting

AGENTS = 30
GIT = "`git --version`"
SHELL = {"STRATA_AGENT": "ann", "HOME": str(Path.home()), "LANG": "C.UTF-8"}
Samples = Iterator[tuple[str, float]]  # a row of the table, milliseconds


def timed(*command: str) -> float:
    """Milliseconds from start to exit."""
    quiet = [(os.POSIX_SPAWN_OPEN, fd, os.devnull, os.O_RDWR, 0) for fd in (0, 1, 2)]
    start = time.perf_counter()
    _, status = os.waitpid(os.posix_spawn(command[0], command, SHELL, file_actions=quiet), 0)
    elapsed = time.perf_counter() - start
    if status != 0:
        raise SystemExit(f"failed: {' '.join(command)}")
    return elapsed * 1000


class Workspace:
    def __init__(self, program: str) -> None:
        self.program, self.dir = program, Path(tempfile.mkdtemp())
        self.command = (program, "-C", str(self.dir))
        timed(program, "init", "--new", str(self.dir))

    def time(self, *words: str) -> float:
        return timed(*self.command, *words)

    def load(self, kind: str, objects: Iterable[dict[str, str]]) -> float:
        file = self.dir / "input.jsonl"
        file.write_text("".join(json.dumps(o) + "\n" for o in objects), encoding="utf-8")
        return self.time("import", "--format", kind, str(file)) + self.time("status")

    def load_facts(self, count: int) -> float:
        return self.load("jsonl", ({"entity": f"e{i}", "attribute": "a", "value": "v"} for i in range(count)))


def commands(given: Setting) -> Samples:
    w, git = Workspace(given.strata), shutil.which("git") or "git"
    facts = given.size(100_000, 100)
    yield f"`import` of {facts:,} facts", w.load_facts(facts)

    os.sync()
    for i in range(1, given.size(200, 1) + 1):
        yield GIT, timed(git, "--version")
        yield "`strata --version`", timed(given.strata, "--version")
        yield "`fact get`", w.time("fact", "get", f"e{i}", "a")
        yield "`fact set`", w.time("fact", "set", f"e{i}", "a", "new")
        w.time("add", f"task {i}")
        yield "`next`", w.time("next")
        w.time("done", str(i))
        yield "`prime`", w.time("prime")


def fleet(given: Setting) -> Samples:
    tasks_each = given.size(10, 1)
    agent = f'for i in $(seq {tasks_each}); do n=$("$@" next -q --wait 30s); "$@" done "$n" -q; done'
    for _ in range(given.size(5, 1)):
        w = Workspace(given.strata)
        w.load("beads", ({"id": f"t-{i}", "title": f"task {i}", "status": "open"} for i in range(1000)))
        start = time.perf_counter()
        agents = [subprocess.Popen(["sh", "-ec", agent, "-", *w.command, "--agent", f"a{i}"], stdout=subprocess.DEVNULL)
                  for i in range(AGENTS)]
        if any([a.wait() for a in agents]):
            raise SystemExit("an agent failed")
        yield f"one task of a fleet of {AGENTS} agents", (time.perf_counter() - start) * 1000 / AGENTS / tasks_each


def mcp(given: Setting) -> Samples:
    with subprocess.Popen([*Workspace(given.strata).command, "mcp", "--agent", "ann"], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as server:

        def call(number: int, method: str, params: object) -> float:
            assert server.stdin and server.stdout
            start = time.perf_counter()
            print(json.dumps({"jsonrpc": "2.0", "id": number, "method": method, "params": params}), file=server.stdin,
                  flush=True)
            if json.loads(server.stdout.readline())["result"].get("isError"):
                raise SystemExit(f"failed: {params}")
            return (time.perf_counter() - start) * 1000

        call(0, "initialize",
             {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "bench", "version": "1"}})
        for i in range(1, given.size(300, 1) + 1):
            fact = {"entity": f"e{i}", "attribute": "a", "value": "v"}
            yield "`fact_set` through MCP", call(i, "tools/call", {"name": "fact_set", "arguments": fact})


def views(given: Setting) -> Samples:
    w, tasks = Workspace(given.strata), given.size(5000, 100)
    w.load("beads", ({"id": f"t-{i}", "title": f"write part {i} of the report", "status": "open"} for i in range(tasks)))
    w.time("view", "add", "queue")

    file = w.dir / "QUEUE.md"
    for _ in range(given.size(15, 1)):
        yield f"writing a view of {tasks:,} tasks", w.time("add", "one more")
        file.write_text(file.read_text(encoding="utf-8").replace("part 77 ", "part 77 x "), encoding="utf-8")
        yield "reading an edit of that view", w.time("show", "1")


def medians(samples: Iterable[tuple[str, float]]) -> dict[str, float]:
    rows = defaultdict(list)
    for row, ms in samples:
        rows[row].append(ms)
    return {row: statistics.median(times) for row, times in rows.items()}


def main() -> None:
    given = setting()
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        os.chdir(tempfile.tempdir)
        times = medians(sample for section in (commands, mcp, fleet, views) for sample in section(given))

    git_ms = times.pop(GIT)
    rows = sorted(times.items(), key=lambda row: row[1])
    print_table(["", "Time, ms", f"Times {GIT}"], ([row, f"{ms:,.2f}", f"{ms / git_ms:,.1f}"] for row, ms in rows))


if __name__ == "__main__":
    main()
