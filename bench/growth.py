#!/usr/bin/env python3
"""Measures how commands grow with the workspace (docs/internals/performance.md), and prints a Markdown table.

Each command runs on a small and on a large workspace. The figures are processor time, with that of Git, and the
memory of the largest process. The script asserts nothing.
"""
import argparse
import json
import os
import resource
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

RUNS = 9
ENVIRONMENT = {"PATH": os.environ["PATH"], "STRATA_AGENT": "ann", "GIT_CONFIG_NOSYSTEM": "1"}


class Cost(NamedTuple):
    ms: float
    mb: float


Rows = Iterator[tuple[str, Cost]]


def git(*words: str) -> None:
    subprocess.run(["git", *words], check=True, env=ENVIRONMENT, capture_output=True)


def git_cost(*lines: str) -> Cost:
    """Processor time only."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    for line in lines:
        git(*line.split())
    return Cost((sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before) * 1000, 0)


def plain_git() -> Rows:
    """Git alone moves the same logs, as files of a branch. It searches for no deltas, and keeps its packs."""
    shutil.copytree(".git/strata/log", "../plain")
    git("init", "../plain")
    git("init", "--bare", "../plain-hub")
    git("-C", "../plain", "config", "pack.window", "0")
    git("-C", "../plain-hub", "config", "transfer.unpackLimit", "1")
    yield "git add, commit and push of the logs", git_cost(
        "-C ../plain add .", "-C ../plain -c user.name=b -c user.email=b commit -m logs", "-C ../plain push ../plain-hub HEAD")
    yield "git clone of them", git_cost("clone --no-local ../plain-hub ../plain-clone")


class Strata:
    """Runs the program in the current directory."""

    def __init__(self, program: str) -> None:
        self.program = program

    def once(self, *words: str, expected: int = 0) -> Cost:
        quiet = [(os.POSIX_SPAWN_OPEN, fd, os.devnull, os.O_RDWR, 0) for fd in (0, 1)]
        quiet.append((os.POSIX_SPAWN_OPEN, 2, "errors", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o666))
        _, status, used = os.wait4(os.posix_spawn(self.program, ["strata", *words], ENVIRONMENT, file_actions=quiet), 0)
        if os.waitstatus_to_exitcode(status) != expected:
            raise SystemExit(f"failed: strata {' '.join(words)}\n{Path('errors').read_text(encoding='utf-8')}")
        return Cost((used.ru_utime + used.ru_stime) * 1000, used.ru_maxrss / 1024)

    def median(self, line: str, expected: int = 0) -> Cost:
        return sorted(self.once(*line.split(), expected=expected) for _ in range(RUNS))[RUNS // 2]

    def load(self, kind: str, objects: Iterable[object]) -> Cost:
        with open("input.jsonl", "w", encoding="utf-8") as file:
            file.writelines(json.dumps(o) + "\n" for o in objects)
        written, indexed = self.once("import", "--format", kind, "input.jsonl"), self.once("status")
        return Cost(written.ms + indexed.ms, max(written.mb, indexed.mb))

    def join(self, name: str) -> Cost:
        git("init", f"../{name}")
        return self.once("init", "--join", "../hub", "--name", name, f"../{name}")


def tasks(s: Strata, count: int) -> Rows:
    """The first half is ready. The second half is one chain, of which half is done."""
    def task(i: int) -> object:
        links = [{"issue_id": f"t-{i}", "depends_on_id": f"t-{i - 1}", "type": "blocks"}] if i > count / 2 else []
        done = count / 2 <= i < count * 3 / 4
        return {"id": f"t-{i}", "title": f"write part {i}", "status": "closed" if done else "open", "dependencies": links}

    s.load("beads", map(task, range(count)))
    for line in ("prime", "list --blocked", "ready", "status", "pending", "inbox"):
        yield line, s.median(line)
    turns = [(s.once("next"), s.once("done", str(i + 1))) for i in range(RUNS)]
    for name, costs in zip(("next", "done"), zip(*turns)):
        yield name, sorted(costs)[RUNS // 2]
    yield "first search", s.once("search", "part")


def waiting(s: Strata, count: int) -> Rows:
    s.load("beads", ({"id": f"t-{i}", "title": "part", "dependencies": [{"depends_on_id": f"t-{i - 1}", "type": "blocks"}] if i else []}
                     for i in range(count)))
    s.once("next", "--agent", "bob")
    yield "next, if none is ready", s.median("next", expected=5)


def overdue(s: Strata, count: int) -> Rows:
    s.load("beads", ({"id": f"t-{i}", "title": "part", "status": "deferred", "defer_until": "2020-01-01T00:00:00Z"} for i in range(count)))
    yield "next", s.median("next --more")


def agents(s: Strata, count: int) -> Rows:
    for i in range(count):
        s.once("beat", "--agent", f"a{i}")
    yield "send", s.median("send a77 hello")
    yield "send to an unknown name", s.median("send b hello", expected=1)
    yield "prime", s.median("prime")


def versions(s: Strata, count: int) -> Rows:
    def write() -> None:
        calls = [("initialize", {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "b", "version": "1"}})]
        calls += [("tools/call", {"name": "fact_set", "arguments": {"entity": "e", "attribute": "a", "value": str(i)}})
                  for i in range(count // 2)]
        text = "".join(json.dumps({"jsonrpc": "2.0", "id": i, "method": m, "params": p}) + "\n" for i, (m, p) in enumerate(calls))
        subprocess.run([s.program, "mcp"], input=text, text=True, check=True, env=ENVIRONMENT, stdout=subprocess.DEVNULL)

    write()
    time.sleep(1)
    middle = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    time.sleep(1)
    write()
    yield "fact get --as-of", s.median(f"fact get e a --as-of {middle}")


def facts(s: Strata, count: int) -> Rows:
    yield "import", s.load("jsonl", ({"entity": f"e{i}", "attribute": "a", "value": f"value {i * 7919:x}"} for i in range(count)))
    yield "first search", s.once("search", "value")
    yield "first sync", s.once("sync", "../hub", "--yes")
    yield "init --join", s.join("new")
    yield from plain_git()
    s.once("fact", "set", "e1", "a", "new")
    yield "next sync", s.once("sync")


def copies(s: Strata, count: int) -> Rows:
    s.once("sync", "../hub", "--yes")
    # While the copies are made, each sees only the first. Otherwise that would take quadratic time.
    for pattern in ("refs/strata", "!refs/strata/" + os.listdir("../hub/refs/strata")[0]):
        git("-C", "../hub", "config", "--add", "uploadpack.hideRefs", pattern)
    for i in range(1, count):
        s.join("copy")
        s.once("-C", "../copy", "fact", "set", f"e{i}", "a", "v")
        s.once("-C", "../copy", "sync", "../hub", "--yes")
        shutil.rmtree("../copy")
    git("-C", "../hub", "config", "--unset-all", "uploadpack.hideRefs")
    yield "init --join", s.join("new")
    yield "git clone --mirror", git_cost("clone --mirror --no-local ../hub ../mirror")
    yield "sync without news", s.median("sync")
    yield "fact set", s.median("fact set e a v")


SECTIONS: dict[Callable[[Strata, int], Rows], tuple[int, int]] = {
    tasks: (1_000, 100_000), waiting: (1_000, 100_000), overdue: (1_000, 100_000),
    agents: (1_000, 10_000), versions: (100, 20_000), facts: (1_000, 1_000_000), copies: (3, 200)}


def measure(s: Strata, section: Callable[[Strata, int], Rows], count: int, root: Path) -> dict[str, Cost]:
    work = root / f"{section.__name__}-{count}" / "work"
    git("init", str(work))
    os.chdir(work)
    git("init", "--bare", "../hub")
    s.once("init", "--new")
    return dict(section(s, count))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--only", help="sections, with commas: " + ", ".join(f.__name__ for f in SECTIONS))
    parser.add_argument("--keep", type=lambda path: str(Path(path).resolve()), help="make the workspaces in this new folder, and leave them there")
    args = parser.parse_args()
    print("| command | workspaces | small, ms | large, ms | ratio | large, MB |\n" + "|---" * 6 + "|")
    for section, sizes in SECTIONS.items():
        if args.only and section.__name__ not in args.only.split(","):
            continue
        with tempfile.TemporaryDirectory() as scratch:
            small, large = (measure(Strata(args.program), section, n, Path(args.keep or scratch)) for n in sizes)
            os.chdir("/")
        for name, cost in large.items():
            print(f"| {name} | {sizes[0]:,} and {sizes[1]:,} {section.__name__} | {small[name].ms:.1f} | {cost.ms:.1f} |",
                  f"{cost.ms / small[name].ms:.1f} | {cost.mb:.0f} |", flush=True)


if __name__ == "__main__":
    main()
