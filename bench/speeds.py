#!/usr/bin/env python3
"""Measures the speeds that count (docs/internals/performance.md), and prints them as a Markdown table.

With several programs, each gets a column. They take turns, so that a busy machine slows all alike.
It asserts nothing.
"""
import argparse
import gzip
import json
import os
import shutil
import statistics
import subprocess
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

AGENTS = 30
TASKS_EACH = 10
SHELL = {"STRATA_AGENT": "ann", "HOME": str(Path.home()), "LANG": "C.UTF-8"}
Samples = Iterator[tuple[str, float]]  # a row of the table, milliseconds


def timed(*command: str, environment: dict[str, str] = SHELL) -> float:
    """Milliseconds from start to exit."""
    quiet = [(os.POSIX_SPAWN_OPEN, fd, os.devnull, os.O_RDWR, 0) for fd in (0, 1, 2)]
    start = time.perf_counter()
    _, status = os.waitpid(os.posix_spawn(command[0], command, environment, file_actions=quiet), 0)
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


def commands(program: str, facts: int = 100_000) -> Samples:
    w, git = Workspace(program), shutil.which("git") or "git"
    yield f"import {facts:,} facts", w.load_facts(facts)
    os.sync()
    for i in range(1, 201):
        if i % 2:  # in turns, because a second call would find warm caches
            yield "git --version", timed(git, "--version")
        else:
            yield "git --version, empty environment", timed(git, "--version", environment={})
        yield "strata --version", timed(program, "--version")
        for name, *words in (("fact get", f"e{i}", "a"), ("fact set", f"e{i}", "a", "new"), ("add", f"task {i}"),
                             ("next",), ("done", str(i)), ("prime",)):
            yield f"{name}, {facts:,} facts", w.time(*name.split(), *words)


def growth(program: str) -> Samples:
    for facts in (1_000, 1_000_000):
        yield from (s for s in commands(program, facts) if s[0].startswith(("fact", "import 1,000,")))


def fleet(program: str) -> Samples:
    agent = f'for i in $(seq {TASKS_EACH}); do n=$("$@" next -q --wait 30s); "$@" done "$n" -q; done'
    for _ in range(5):
        w = Workspace(program)
        w.load("beads", ({"id": f"t-{i}", "title": f"task {i}", "status": "open"} for i in range(1000)))
        start = time.perf_counter()
        agents = [subprocess.Popen(["sh", "-ec", agent, "-", *w.command, "--agent", f"a{i}"], stdout=subprocess.DEVNULL)
                  for i in range(AGENTS)]
        if any([a.wait() for a in agents]):
            raise SystemExit("an agent failed")
        yield f"next and done, {AGENTS} agents, per task", (time.perf_counter() - start) * 1000 / AGENTS / TASKS_EACH


def mcp(program: str) -> Samples:
    with subprocess.Popen([*Workspace(program).command, "mcp", "--agent", "ann"], stdin=subprocess.PIPE,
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
        for i in range(1, 301):
            fact = {"entity": f"e{i}", "attribute": "a", "value": "v"}
            yield "fact_set through MCP", call(i, "tools/call", {"name": "fact_set", "arguments": fact})


def views(program: str) -> Samples:
    w = Workspace(program)
    w.load("beads", ({"id": f"t-{i}", "title": f"write part {i} of the report", "status": "open"} for i in range(5000)))
    w.time("view", "add", "queue")
    file = w.dir / "QUEUE.md"
    for _ in range(15):
        yield "view of 5,000 tasks, after add", w.time("add", "one more")
    # The formatter comes last: it makes releases before 0.3.0 cancel all tasks.
    for name, old, new in (("one edit", "part 77 ", "part 77 x "), ("a formatter", "[", "\\[")):
        for _ in range(15):
            file.write_text(file.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")
            yield f"view of 5,000 tasks, after {name}", w.time("show", "1")
            w.time("add", "one more")  # writes the view anew


def trackers(program: str, data: Path) -> Samples:
    def unpacked(name: str, to: Path) -> str:
        to.write_bytes(gzip.decompress((data / name).read_bytes()))
        return str(to)

    for _ in range(5):
        w, copy = Workspace(program), Workspace(program)
        file = unpacked("issues/beads.issues.jsonl.gz", w.dir / "issues.jsonl")
        yield "import a real tracker", w.time("import", "--format", "beads", file) + w.time("status")
        yield "merge-state of it", copy.time("merge-state", str(w.dir))
        sides = [unpacked(f"merges-jsonl/00.{s}.jsonl.gz", w.dir / s) for s in ("base", "ours", "theirs")]
        yield "merge-driver on a real tracker", timed(program, "merge-driver", *sides, "7", "issues.jsonl")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--data", type=Path, help="the folder with real trackers: issues/, merges-jsonl/")
    parser.add_argument("--only", help="sections, with commas: commands, growth, fleet, mcp, views, trackers")
    args = parser.parse_args()
    sections: dict[str, Callable[[str], Samples]] = {"commands": commands, "growth": growth, "fleet": fleet, "mcp": mcp,
                                                     "views": views}
    if args.data:
        data = args.data.resolve()
        sections["trackers"] = lambda program: trackers(program, data)
    rows: dict[str, list[list[float]]] = defaultdict(lambda: [[] for _ in args.programs])
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        os.chdir(tempfile.tempdir)
        for name in args.only.split(",") if args.only else sections:
            for turn in zip(*map(sections[name], args.programs)):
                for column, (row, ms) in enumerate(turn):
                    rows[row][column].append(ms)
    git = statistics.median(sum(rows["git --version"], [])) if "git --version" in rows else None
    print("| median, ms (times `git --version`) |", " | ".join(Path(p).name for p in args.programs), "|")
    print("|---" * (len(args.programs) + 1) + "|")
    for row, columns in rows.items():
        cells = (f"{ms:.2f}" + (f" ({ms / git:.1f})" if git and ms < 20 * git else "")
                 for ms in (statistics.median(column) for column in columns))
        print(f"| {row} |", " | ".join(cells), "|")


if __name__ == "__main__":
    main()
