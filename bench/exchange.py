#!/usr/bin/env python3
"""How long a write takes to reach another of three machines that exchange records on loopback."""
import os
import statistics
import sys
import time
from collections.abc import Callable

from benchmark import ROOT, print_table, setting

GIVEN = setting()
WRITES = GIVEN.size(30, 1)

sys.dont_write_bytecode = True
sys.path.append(str(ROOT / "tests/frontends/serve/exchange"))
os.environ.update(STRATA=GIVEN.strata, NODE=str(GIVEN.build / "tests/frontends/serve/exchange/node"))

from nodes import Node, Nodes, agree, connect


def delay(what: str, write: Callable[[str], object], arrived: Callable[[str], bool]) -> list[str]:
    delays_ms = []
    for i in range(WRITES):
        time.sleep(0.1)
        value = f"value-{i}."
        write(value)

        began = time.monotonic()
        while not arrived(value):
            assert time.monotonic() < began + 60, f"{what} has not arrived"
            time.sleep(0.001)
        delays_ms.append(1000 * (time.monotonic() - began))
    return [what, f"{statistics.median(delays_ms):.0f} ms", f"{max(delays_ms):.0f} ms"]


def measure(a: Node, b: Node, c: Node) -> list[list[str]]:
    connect(a, b, c)
    a.strata("fact", "set", "e", "a", "first")
    a.strata("beat")
    agree(a, b, c)
    fact = delay("a fact", lambda v: a.strata("fact", "set", "e", "a", v), lambda v: v in b.strata("fact", "get", "e", "a"))

    ours, theirs = (node.state / "board/at-a" for node in (a, b))
    heartbeat = delay("a heartbeat", lambda _: a.strata("beat"), lambda _: ours.read_text() == theirs.read_text())

    for node in a, b:
        (node.root / "NOTES.md").write_text("first\n")
        node.strata("track", "NOTES.md")
    ours, theirs = (node.root / "NOTES.md" for node in (a, b))
    edit = delay("an edit, in its own tracked file", lambda v: ours.write_text(f"{v}\n"), lambda v: v in theirs.read_text())
    return [fact, heartbeat, edit]


def main() -> None:
    nodes = Nodes()
    try:
        print_table(["Until another machine has", "Median", f"Worst of {WRITES}"], measure(*nodes.add("abc")))
    finally:
        nodes.close()


if __name__ == "__main__":
    main()
