#!/usr/bin/env python3
"""What a tracked directory costs, beside Git on the same files.

Two clones share the notes through Git alone, and two others through Strata alone. Both remotes are on this disk.
Commands that are compared take turns, and the median counts.
"""
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from benchmark import print_table, setting, use_home

GIVEN = setting()
STRATA = GIVEN.strata
COUNTS = [GIVEN.size(5_000, 20), GIVEN.size(50_000, 200)]
FILES_IN_FOLDER = 50
EDITED = "notes/0/0.md"
# Git and Strata both read a file again while its timestamp is too recent to trust.
AGING_S = GIVEN.size(3, 0)


def run(where: Path, *words: str) -> float:
    """Milliseconds."""
    began = time.perf_counter()
    subprocess.run(words, cwd=where, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    return 1000 * (time.perf_counter() - began)


def medians(turns: int, *steps: Callable[[], float]) -> list[float]:
    """A first turn warms the caches, and does not count."""
    times = [[step() for step in steps] for _ in range(1 + GIVEN.size(turns, 1))]
    return [statistics.median(column) for column in zip(*times[1:])]


def make_clones(top: Path, count: int) -> tuple[Path, Path]:
    """Only the first has the notes."""
    top.mkdir()
    run(top, "git", "init", "-q", "--bare", "-b", "main", "hub")
    for name in "ab":
        run(top, "git", "init", "-q", "-b", "main", name)
        run(top / name, "git", "remote", "add", "origin", str(top / "hub"))

    for number in range(count):
        note = top / f"a/notes/{number // FILES_IN_FOLDER}/{number}.md"
        note.parent.mkdir(parents=True, exist_ok=True)
        note.write_text("".join(f"- line {line} of note {number}, with a few more words\n" for line in range(20)))
    return top / "a", top / "b"


def commit(clone: Path) -> float:
    return run(clone, "git", "add", "--all") + run(clone, "git", "commit", "-q", "-m", "Save")


def push_and_pull(sender: Path, receiver: Path) -> float:
    return run(sender, "git", "push", "-q", "origin", "main") + run(receiver, "git", "pull", "-q", "origin", "main")


def sync(clone: Path) -> float:
    return run(clone, STRATA, "--quiet", "sync", "origin", "--yes")


def share_edit(sender: Path, receiver: Path, carry: Callable[[], float]) -> float:
    with open(sender / EDITED, "a") as note:
        note.write(f"- written at {time.time_ns()}\n")
    elapsed_ms = carry()
    assert (receiver / EDITED).read_text() == (sender / EDITED).read_text(), "the edit has not arrived"
    return elapsed_ms


def read(workspace: Path) -> float:
    return run(workspace, STRATA, "fact", "get", "api", "port")


def write(workspace: Path) -> float:
    return run(workspace, STRATA, "--quiet", "fact", "set", "api", "port", str(time.time_ns()))


def beside(strata_ms: float, git_ms: float) -> str:
    return f"{strata_ms / git_ms:.2f} ({strata_ms:,.0f} ms, Git {git_ms:,.0f} ms)"


def measure(top: Path, count: int) -> dict[str, str]:
    git_a, git_b = make_clones(top / "git", count)
    first_commit_ms = commit(git_a)
    push_and_pull(git_a, git_b)

    empty, _ = make_clones(top / "empty", 0)
    a, b = make_clones(top / "strata", count)
    for workspace in (empty, a):
        run(workspace, STRATA, "--quiet", "init")
        write(workspace)
    track_ms = run(a, STRATA, "--quiet", "track", "./")
    sync(a)
    # Each received file is flushed, which takes minutes at the larger size. So b has the notes, as a Git clone would.
    shutil.copytree(a / "notes", b / "notes")
    run(b, STRATA, "--quiet", "init")
    run(b, STRATA, "--quiet", "track", "./")
    sync(b)
    time.sleep(AGING_S)

    status_ms, read_ms, bare_read_ms, write_ms, bare_write_ms = medians(
        21, lambda: run(git_a, "git", "status"), lambda: read(a), lambda: read(empty), lambda: write(a), lambda: write(empty))
    sync_ms, git_ms = medians(
        5,
        lambda: share_edit(a, b, lambda: sync(a) + sync(b)),
        lambda: share_edit(git_a, git_b, lambda: commit(git_a) + push_and_pull(git_a, git_b)))
    return {
        "what the files add to `fact get`, beside `git status`": beside(read_ms - bare_read_ms, status_ms),
        "what they add to `fact set`, beside `git status`": beside(write_ms - bare_write_ms, status_ms),
        "the first `track ./`, beside `git add` and `commit`": beside(track_ms, first_commit_ms),
        "one edit and two `sync`, beside `git add`, `commit`, `push` and `pull`": beside(sync_ms, git_ms),
    }


def main() -> None:
    columns = []
    for count in COUNTS:
        with tempfile.TemporaryDirectory() as top:
            use_home(Path(top))
            run(Path(top), "git", "config", "--global", "gc.auto", "0")  # it would run during the measurements
            columns.append(measure(Path(top), count))

    print_table(["Times as long as Git", *(f"{count:,} files" for count in COUNTS)],
                ([name, *(column[name] for column in columns)] for name in columns[0]))


if __name__ == "__main__":
    main()
