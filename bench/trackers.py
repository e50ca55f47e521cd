#!/usr/bin/env python3
"""Imports and merges a real tracker. DATA names a folder with issues/ and merges-jsonl/."""
import gzip
import os
import tempfile
from pathlib import Path

from benchmark import print_table, setting
from speeds import Samples, Workspace, medians, timed


def samples(program: str, data: Path, rounds: int) -> Samples:
    def unpacked(name: str, to: Path) -> str:
        to.write_bytes(gzip.decompress((data / name).read_bytes()))
        return str(to)

    for _ in range(rounds):
        workspace, copy = Workspace(program), Workspace(program)
        file = unpacked("issues/beads.issues.jsonl.gz", workspace.dir / "issues.jsonl")
        yield "`import`", workspace.time("import", "--format", "beads", file) + workspace.time("status")
        yield "`merge-state` into an empty workspace", copy.time("merge-state", str(workspace.dir))

        sides = [unpacked(f"merges-jsonl/00.{side}.jsonl.gz", workspace.dir / side) for side in ("base", "ours", "theirs")]
        yield "`merge-driver` on one of its merges", timed(program, "merge-driver", *sides, "7", "issues.jsonl")


def main() -> None:
    given = setting()
    data = Path(os.environ["DATA"]).resolve()
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        os.chdir(tempfile.tempdir)
        times = medians(samples(given.strata, data, given.size(5, 1)))
    print_table(["Command", "Time"], ([row, f"{ms:,.0f} ms"] for row, ms in times.items()))


if __name__ == "__main__":
    main()
