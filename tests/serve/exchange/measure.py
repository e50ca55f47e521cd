#!/usr/bin/env python3
"""measure.py [FACTS] - the delay and the cost of the exchange. nodes.py names the environment."""

import statistics
import sys
import time
from pathlib import Path
from typing import Callable

from nodes import Node, Nodes, agree, connect


def processor_ms(node: Node) -> float:
    assert node.process
    threads = Path(f"/proc/{node.process.pid}/task").glob("*/schedstat")
    return sum(int(file.read_text().split()[0]) for file in threads) / 1e6


def delay(what: str, write: Callable[[str], object], arrived: Callable[[str], bool]) -> None:
    delays_ms = []
    for i in range(30):
        time.sleep(0.1)
        write(value := f"value-{i}.")
        began = time.monotonic()
        while not arrived(value):
            assert time.monotonic() < began + 60
            time.sleep(0.001)
        delays_ms.append(1000 * (time.monotonic() - began))
    print(f"{what}: median {statistics.median(delays_ms):.0f} ms, worst of 30 {max(delays_ms):.0f} ms (goal: 1000)")


def measure(a: Node, b: Node, c: Node, new: Node) -> None:
    connect(a, b, c)
    a.strata("fact", "set", "e", "a", "first")
    a.strata("beat")
    agree(a, b, c)
    time.sleep(2)
    before = processor_ms(c)
    time.sleep(10)
    print(f"idle: {(processor_ms(c) - before) / 100:.2f} % of a processor")
    before = processor_ms(c)
    delay("fact", lambda v: a.strata("fact", "set", "e", "a", v), lambda v: v in b.strata("fact", "get", "e", "a"))
    print(f"a receiver's processor time for each: {(processor_ms(c) - before) / 30:.1f} ms")
    ours, theirs = (node.state / "board/at-a" for node in (a, b))
    delay("heartbeat", lambda _: a.strata("beat"), lambda _: ours.read_text() == theirs.read_text())
    for node in a, b:
        (node.root / "NOTES.md").write_text("first\n")
        node.strata("track", "NOTES.md")
    ours, theirs = (node.root / "NOTES.md" for node in (a, b))
    delay("file to file", lambda v: ours.write_text(f"{v}\n"), lambda v: v in theirs.read_text())
    a.fill(count := int(sys.argv[1]) if sys.argv[1:] else 100_000)
    agree(a, b, c)
    began = time.monotonic()
    connect(a, b, c, new)
    new.reports("1 1", a)
    print(f"a new machine receives and indexes {count} facts of 1 kB: {time.monotonic() - began:.1f} s")


if __name__ == "__main__":
    nodes = Nodes()
    try:
        measure(*nodes.add("abcd"))
    finally:
        nodes.close()
