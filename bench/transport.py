#!/usr/bin/env python3
"""What sharing files costs, beside Git and Unison, and how long an edit takes to arrive.

Each tool gets two folders of its own. Strata and Git also get a bare repository on this disk. The figures are
processor time with all child processes, also those that outlive their command. Compared steps take turns, and
the median counts.
"""
import ctypes
import os
import resource
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

GIVEN = setting()
STRATA = GIVEN.strata
FEW_NOTES = GIVEN.size(500, 5)
MANY_NOTES = GIVEN.size(5_000, 20)
REWRITES = GIVEN.size(100_000, 20)
LOG_BYTES = GIVEN.size(20_000_000, 20_000)
TURNS = GIVEN.size(9, 1)
NOTES_IN_FOLDER = 50
# Git and Strata both read a file again while its timestamp is too recent to trust.
AGING_S = GIVEN.size(3, 0)
# An edit is isolated if the pushes of the one before leave room for its own. It takes up to three.
ISOLATION_S = 31
PR_SET_CHILD_SUBREAPER = 36


def run(where: Path, *words: str) -> None:
    subprocess.run(words, cwd=where, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def children_ms() -> float:
    """Waits for the orphans first."""
    try:
        while True:
            os.wait()
    except ChildProcessError:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)


def cost_ms(step: Callable[[], object]) -> float:
    before = children_ms()
    step()
    return children_ms() - before


class Pair:
    """Two folders. Only the first has files at the beginning."""

    def __init__(self, top: Path, note_count: int) -> None:
        self.top = top
        self.a, self.b, self.hub = top / "a", top / "b", top / "hub"
        for number in range(note_count):
            note = self.a / f"notes/{number // NOTES_IN_FOLDER}/{number}.md"
            note.parent.mkdir(parents=True, exist_ok=True)
            note.write_text("".join(f"- line {line} of note {number}, with a few more words\n" for line in range(20)))

    def begin(self) -> None:
        raise NotImplementedError

    def carry(self) -> None:
        raise NotImplementedError

    def make_repositories(self) -> None:
        run(self.top, "git", "init", "-q", "--bare", "hub")
        run(self.top, "git", "init", "-q", "a")
        run(self.a, "git", "remote", "add", "origin", str(self.hub))

    def edit_ms(self, name: str, mode: str) -> float:
        with open(self.a / name, mode) as file:
            file.write(f'{{\n  "runs": {time.time_ns()}\n}}\n' if mode == "w" else f"- written at {time.time_ns()}\n")
        cost = cost_ms(self.carry)
        assert (self.b / name).read_bytes() == (self.a / name).read_bytes(), "the edit has not arrived"
        return cost


class Git(Pair):
    def send(self) -> None:
        run(self.a, "git", "add", "--all")
        run(self.a, "git", "commit", "-q", "-m", "Save")
        run(self.a, "git", "push", "-q", "origin", "main")

    def begin(self) -> None:
        self.make_repositories()
        self.send()
        run(self.top, "git", "clone", "-q", "--no-local", "hub", "b")

    def carry(self) -> None:
        self.send()
        run(self.b, "git", "pull", "-q", "origin", "main")


class Unison(Pair):
    def begin(self) -> None:
        self.b.mkdir()
        self.carry()

    def carry(self) -> None:
        run(self.top, "unison", "-batch", "-silent", "-log=false", str(self.a), str(self.b))


class Tracked(Pair):
    """Only the files: the ledger stays on the first replica."""

    def begin(self) -> None:
        self.make_repositories()
        run(self.top, "git", "init", "-q", "b")
        run(self.b, "git", "remote", "add", "origin", str(self.hub))
        for replica in (self.a, self.b):
            run(replica, STRATA, "init", "--name", replica.name)
            run(replica, STRATA, "track", "./", "--all")
            run(replica, STRATA, "sync", "origin", "--yes")

    def carry(self) -> None:
        run(self.a, STRATA, "sync")
        run(self.b, STRATA, "sync")


class Shared(Tracked):
    def begin(self) -> None:
        run(self.top, "git", "init", "-q", "--bare", "hub")
        self.b.mkdir()
        for replica in (self.a, self.b):
            as_person(replica, STRATA, "--quiet", "share", str(self.hub), "--yes", "--name", replica.name)


def medians(*steps: Callable[[], float]) -> list[float]:
    """A first turn warms the caches, and does not count."""
    time.sleep(AGING_S)
    costs = [[step() for step in steps] for _ in range(1 + TURNS)]
    return [statistics.median(column) for column in zip(*costs[1:])]


def row(work: str, strata_ms: float, git_ms: float, unison_ms: float, small_ms: float | None = None) -> list[str]:
    beside_small = f"{strata_ms / small_ms:.2f}" if small_ms is not None else ""
    return [work, f"{strata_ms:,.0f} ms", f"{strata_ms / git_ms:.2f}", f"{strata_ms / unison_ms:.1f}", beside_small]


def begun(top: Path, kind: type[Pair], note_count: int) -> Pair:
    pair = kind(Path(tempfile.mkdtemp(dir=top)), note_count)
    pair.begin()
    return pair


def first_share(top: Path) -> Iterator[list[str]]:
    pairs = [kind(Path(tempfile.mkdtemp(dir=top)), MANY_NOTES) for kind in (Tracked, Shared, Git, Unison)]
    time.sleep(AGING_S)
    tracked_ms, shared_ms, git_ms, unison_ms = (cost_ms(pair.begin) for pair in pairs)
    for pair in pairs:
        assert len(list(pair.b.glob("notes/*/*"))) == MANY_NOTES, "notes have not arrived"
    yield row(f"`track`, `sync` and join {MANY_NOTES:,} notes", tracked_ms, git_ms, unison_ms)
    yield row("the same with `share`", shared_ms, git_ms, unison_ms)


def one_edit(top: Path) -> Iterator[list[str]]:
    pairs = [begun(top, kind, FEW_NOTES) for kind in (Tracked, Shared, Git, Unison)]
    tracked_ms, shared_ms, git_ms, unison_ms = medians(*(appending(pair, "notes/0/0.md") for pair in pairs))
    yield row(f"one edit among {FEW_NOTES} notes, and two syncs", tracked_ms, git_ms, unison_ms)
    yield row("the same after `share`", shared_ms, git_ms, unison_ms)


def appending(pair: Pair, name: str) -> Callable[[], float]:
    return lambda: pair.edit_ms(name, "a")


def rewriting(pair: Pair) -> Callable[[], float]:
    return lambda: pair.edit_ms("state.json", "w")


def large_log(top: Path) -> Iterator[list[str]]:
    small, *large = (begun(top, kind, 1) for kind in (Tracked, Tracked, Git, Unison))
    line = "- run %07d read and sorted the mail of the day, and found nothing to answer\n"
    for pair in large:
        (pair.a / "log.md").write_text("".join(line % number for number in range(LOG_BYTES // len(line % 0))))
        pair.carry()
    small_ms, strata_ms, git_ms, unison_ms = medians(*(appending(pair, "log.md") for pair in (small, *large)))
    yield row(f"a line appended to a log of {LOG_BYTES / 1e6:g} MB", strata_ms, git_ms, unison_ms, small_ms)


def many_rewrites(top: Path) -> Iterator[list[str]]:
    """Only Strata gets the old versions."""
    pairs = [begun(top, kind, 1) for kind in (Tracked, Tracked, Git, Unison)]
    old = pairs[1]
    run(top, str(GIVEN.build / "tests/growth/aged"), "state", str(REWRITES), str(old.a))
    old.carry()
    for work in (f"a rewrite of a small file after {REWRITES:,} others", "the same after `archive`"):
        small_ms, strata_ms, git_ms, unison_ms = medians(*map(rewriting, pairs))
        yield row(work, strata_ms, git_ms, unison_ms, small_ms)
        for replica in (old.a, old.b):
            run(replica, STRATA, "archive", "--older-than", "0")
        for _ in range(2):
            old.carry()


@contextmanager
def service(replica: Path, trace: Path) -> Iterator[None]:
    with subprocess.Popen([STRATA, "sync", "--watch", "auto"], cwd=replica, env={**os.environ, "GIT_TRACE": str(trace)},
                          stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.terminate()


def delay_s(pair: Pair, number: int) -> float:
    sender, receiver = (pair.a, pair.b) if number % 2 == 0 else (pair.b, pair.a)
    began = time.monotonic()
    (sender / f"hand-over-{number}.md").write_text("- over to you\n")
    while not (receiver / f"hand-over-{number}.md").exists():
        assert time.monotonic() < began + 200, "the edit does not arrive"
        time.sleep(0.02)
    return time.monotonic() - began


def commands_in_idle_round(trace: Path) -> float:
    """Git's trace also names the commands that serve the remote."""
    trace.write_text("")
    time.sleep(GIVEN.size(15, 4))
    commands = [line for line in trace.read_text().splitlines() if "built-in: git " in line and "upload-pack" not in line]
    return len(commands) / sum("git ls-remote" in command for command in commands)


def sync_service(top: Path) -> Iterator[list[str]]:
    pair = begun(top, Shared, 1)
    trace = top / "trace"
    with ExitStack() as services:
        for replica in (pair.a, pair.b):
            services.enter_context(service(replica, trace))
        delays = []
        for number in range(GIVEN.size(7, 1)):
            delays.append(delay_s(pair, number))
            time.sleep(ISOLATION_S)
        commands = commands_in_idle_round(trace)
    yield [f"with the service, an edit arrives after (median and longest of {len(delays)})",
           f"{statistics.median(delays):.1f} s, {max(delays):.1f} s", "", "", ""]
    yield ["Git commands in a round of the service with nothing new", f"{commands:.3g}", "", "", ""]


def main() -> None:
    assert shutil.which("unison"), "unison is missing; `scripts/deps.sh bench` installs it"
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    rows: list[list[str]] = []
    for measure in (one_edit, first_share, many_rewrites, large_log, sync_service):
        with tempfile.TemporaryDirectory() as top:
            use_home(Path(top))
            run(Path(top), "git", "config", "--global", "init.defaultBranch", "main")
            rows += measure(Path(top))
            children_ms()
    print_table(["Work", "Strata", "Times Git", "Times Unison", "Times a small, new file"], rows)


if __name__ == "__main__":
    main()
