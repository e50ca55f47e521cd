#!/usr/bin/env python3
"""append.py - what `strata append` costs in a tracked file of 10,000 lines, beside `strata fact set`.

    bench/append.py build/strata [EDITS]

Prints medians of whole commands, after 10 edits and after EDITS (10,000). The commands take turns,
so that other load slows all alike. The workspaces are in TMPDIR.
"""
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
EDITS = (10, int(sys.argv[2]) if len(sys.argv) > 2 else 10_000)
ROUNDS = 51


def strata(where: Path, *words: str) -> float:
    """Milliseconds."""
    start = time.perf_counter()
    subprocess.run([STRATA, "-C", where, *words], check=True, stdout=subprocess.DEVNULL)
    return (time.perf_counter() - start) * 1000


def workspace(where: Path, edits: int) -> Path:
    where.mkdir()
    strata(where, "init")
    if edits > 0:
        lines = (f"- note {i}: the service listens on another port now\n" for i in range(10_000))
        (where / "notes.md").write_text("".join(lines), encoding="utf-8")
        strata(where, "track", "notes.md")
    for i in range(edits):
        strata(where, "append", "notes.md", f"- {i}")
    return where


def main() -> None:
    with tempfile.TemporaryDirectory() as top:
        plain, *tracked = (workspace(Path(top, f"w{i}"), edits) for i, edits in enumerate((0, *EDITS)))
        rounds = [
            [strata(plain, "fact", "set", "api", "port", str(i))]
            + [strata(where, "append", "notes.md", f"- port {i}") for where in tracked]
            for i in range(ROUNDS)
        ]
    fact, *appends = (statistics.median(times) for times in zip(*rounds))
    print(f"fact set, no tracked file: {fact:.2f} ms")
    for edits, ms in zip(EDITS, appends):
        print(f"append after {edits} edits: {ms:.2f} ms, {ms / fact:.2f} times a fact set")
    print(f"after {EDITS[1]} edits / after {EDITS[0]}: {appends[1] / appends[0]:.2f}")


if __name__ == "__main__":
    main()
