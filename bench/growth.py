#!/usr/bin/env python3
"""How the processor time of commands grows with the workspace, and that of a first sync beside Git alone."""
import json
import os
import resource
import shutil
import statistics
import subprocess
import tempfile
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from benchmark import print_table, setting, use_home

GIVEN = setting()
RUNS = GIVEN.size(21, 1)
FEW = GIVEN.size(1_000, 10)
NOTHING_READY = 5
Rows = Iterator[list[str]]


def seconds(*words: str, expected: int = 0) -> float:
    """Processor time, with that of all children."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if done.returncode != expected:
        raise SystemExit(f"failed: {' '.join(words)}\n{done.stderr}")
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def git(*lines: str) -> float:
    return sum(seconds("git", *line.split()) for line in lines)


def strata(place: str, line: str, expected: int = 0) -> float:
    return seconds(GIVEN.strata, "-C", place, "--agent", "ann", *line.split(), expected=expected)


def workspace(place: str, kind: str, objects: Iterable[object]) -> str:
    with open("input.jsonl", "w", encoding="utf-8") as file:
        file.writelines(json.dumps(one) + "\n" for one in objects)

    git(f"init {place}")
    strata(place, "init --new")
    strata(place, f"import --format {kind} {Path('input.jsonl').resolve()}")
    strata(place, "status")
    return place


def ratio(small: str, large: str, command: Callable[[str], float]) -> str:
    """The workspaces take turns, so that other load slows both alike."""
    rounds = [(command(small), command(large)) for _ in range(RUNS)]
    small_s, large_s = (statistics.median(times) for times in zip(*rounds))
    return f"{large_s / small_s:.1f}"


def task(number: int, waits: bool, done: bool = False) -> object:
    links = [{"depends_on_id": f"t-{number - 1}", "type": "blocks"}] if waits else []
    return {"id": f"t-{number}", "title": f"write part {number}", "status": "closed" if done else "open", "dependencies": links}


def tasks(many: int) -> Rows:
    """The first half is ready. The second half is one chain, of which half is done."""
    small, large = (workspace(f"tasks-{count}", "beads",
                              (task(i, i > count / 2, count / 2 <= i < count * 3 / 4) for i in range(count)))
                    for count in (FEW, many))

    for name, line in (("prime", "prime"), ("list --blocked", "list --blocked"), ("next", "next --more")):
        yield [f"`{name}`", f"{many:,} tasks", f"{FEW:,}", ratio(small, large, lambda place: strata(place, line))]


def chain(many: int) -> Rows:
    small, large = (workspace(f"chain-{count}", "beads", (task(i, i > 0) for i in range(count))) for count in (FEW, many))
    for place in small, large:
        seconds(GIVEN.strata, "-C", place, "--agent", "bob", "next")

    yield ["`next`, if no task is ready", f"a chain of {many:,} tasks", f"{FEW:,}",
           ratio(small, large, lambda place: strata(place, "next", NOTHING_READY))]


def moving(place: str, size: str) -> Rows:
    """Git alone moves the same logs, as files of a branch. It searches for no deltas, and keeps its packs."""
    hub = Path("hub").resolve()
    git("init --bare hub", "init joined")
    sync_s = strata(place, f"sync {hub} --yes")
    join_s = strata("joined", f"init --join {hub} --name joined")

    shutil.copytree(f"{place}/.git/strata/log", "plain")
    git("init plain", "init --bare plain-hub", "-C plain config pack.window 0", "-C plain-hub config transfer.unpackLimit 1")
    push_s = git("-C plain add .", "-C plain commit -m logs", "-C plain push ../plain-hub HEAD")
    clone_s = git("clone --no-local plain-hub plain-clone")

    yield ["the first `sync`", size, "Git's add, commit and push of the logs", f"{sync_s / push_s:.1f}"]
    yield ["`init --join`", size, "Git's clone of the logs", f"{join_s / clone_s:.1f}"]


def facts(many: int) -> Rows:
    small, large = (workspace(f"facts-{count}", "jsonl",
                              ({"entity": f"e{i}", "attribute": "a", "value": f"value {i * 7919:x}"} for i in range(count)))
                    for count in (FEW, many))

    for name, line in (("fact get", "fact get e7 a"), ("fact set", "fact set e7 a {}")):
        yield [f"`{name}`", f"{many:,} facts", f"{FEW:,}",
               ratio(small, large, lambda place: strata(place, line.format(os.urandom(4).hex())))]
    yield from moving(large, f"{many:,} facts")


def main() -> None:
    with tempfile.TemporaryDirectory() as scratch:
        os.chdir(scratch)
        use_home(Path(scratch))
        many_tasks, many_facts = GIVEN.size(100_000, 20), GIVEN.size(1_000_000, 20)
        print_table(["Command", "Workspace", "Compared with", "Ratio of processor time"],
                    [*tasks(many_tasks), *chain(many_tasks), *facts(many_facts)])


if __name__ == "__main__":
    main()
