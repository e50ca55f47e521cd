"""Three copies of a workspace, their hub, and the troubles that they are in."""

import math
import subprocess
import threading
import time
import traceback
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Callable, Iterator, Mapping

import process
from disk import Disk
from journal import Journal, numbers_in

FILES = ("MEMORY.md", "notes.md")
HEADING = "# Shared"
GIT_CONFIG = """\
[user]
name = soak
email = soak@example.org
[gc]
auto = 0
"""


class Trouble:
    """Lasts for a `with` block, and explains refusals of the commands that overlap it."""

    def __init__(self) -> None:
        self._ended = -math.inf

    def __enter__(self) -> None:
        self._ended = math.inf

    def __exit__(self, *_: object) -> None:
        self._ended = time.monotonic()

    def since(self, moment: float) -> bool:
        return self._ended >= moment


class Spans:
    """The times in which commands of one kind ran. Several may run at once."""

    def __init__(self) -> None:
        self._spans: list[list[float]] = []

    @contextmanager
    def running(self) -> Iterator[None]:
        span = [time.monotonic(), math.inf]
        self._spans.append(span)
        try:
            yield
        finally:
            span[1] = time.monotonic()

    def longest_within(self, began: float, ended: float, own: bool = False) -> float:
        """For how many seconds of this time one command ran. With `own`, the asker is one, and does not count."""
        overlaps = [min(end, ended) - max(start, began) for start, end in self._spans]
        longest_first = sorted([*overlaps, 0.0, 0.0], reverse=True)
        return longest_first[1 if own else 0]


class Gate:
    """Lets many commands run at once, or one thread work alone."""

    def __init__(self) -> None:
        self._door = threading.RLock()
        self._left = threading.Condition()
        self._inside = 0

    @contextmanager
    def shared(self) -> Iterator[None]:
        with self._door, self._left:
            self._inside += 1
        try:
            yield
        finally:
            with self._left:
                self._inside -= 1
                self._left.notify_all()

    @contextmanager
    def alone(self) -> Iterator[None]:
        with self._door:
            with self._left:
                self._left.wait_for(lambda: self._inside == 0)
            yield


class Copy:
    def __init__(self, disk: Disk) -> None:
        self.disk = disk
        self.name = disk.path.name
        self.root = disk.path / "main"
        self.trees = [self.root]
        self.state = self.root / ".git/strata"
        self.agents = [f"{self.name}-{i}" for i in range(3)]
        self.gate = Gate()
        self.editing = threading.Lock()  # from an editor's read until Strata has its edit
        self.just_restored: set[Path] = set()  # work trees without an edit since a restore
        self.full = Trouble()
        self.chores = Spans()  # commands that hold its locks for long
        self.misdated = Trouble()  # its machine has a wrong clock
        self.off = Trouble()  # its machine has no power
        self.has_joined_again = False  # its cluster takes the machine that it was before for lost
        self.synced = -math.inf  # when the last acknowledged sync began
        # Messages that a restore made unread again, until a sync brings their reading back.
        self.unread_again: frozenset[int] = frozenset()


class World:
    undecided_statuses: tuple[int, ...] = (process.UNAVAILABLE,)  # what `undecided` explains
    has_late_entries = False  # a command that was killed, or gave up, may take effect afterwards

    def __init__(self, home: Path, strata: Path, disks: list[Disk]) -> None:
        self.home = home
        self.strata = str(strata)
        self.hub = home / "hub"
        self.effects_file = home / "effects"
        self.preload = process.make_preload(home)
        self.journal = Journal()
        self.refusing = Trouble()  # the hub refuses pushes
        self.undecided = Trouble()  # the ledger may be unavailable
        self.redactions = Spans()
        self.stop = threading.Event()
        self.began = time.monotonic()
        self.env = process.environment(home)
        self.copies = [Copy(disk) for disk in disks]
        self.decider = self.copies[0]

    def decides(self, copy: Copy) -> bool:
        return copy is self.decider

    def redaction_held_ledger(self, began: float, ended: float) -> bool:
        """Whether a machine of a cluster may have rewritten the ledger in this time."""
        return False

    def trace(self, text: str) -> None:
        with open(self.home / "trace", "a", encoding="utf-8") as trace:
            trace.write(f"{time.monotonic() - self.began:.3f} {text}\n")

    def place_of(self, cwd: Path) -> tuple[dict[str, str], process.Door]:
        """The environment of the commands in a directory, and the door to their machine."""
        return self.env, process.no_door

    def run(
        self,
        cwd: Path,
        *command: str,
        env: Mapping[str, str] = {},
        kill_after_s: float | None = None,
        stdin: int = subprocess.DEVNULL,
        stop_after_s: float | None = None,
    ) -> process.Answer:
        base, door = self.place_of(cwd)
        answer = process.run(list(command), cwd, {**base, **env}, kill_after_s, stdin, door, stop_after_s)
        self.trace(
            f"{cwd.relative_to(self.home)} {' '.join(command).removeprefix(self.strata)!r} "
            f"clock {env.get('SOAK_CLOCK_S', 0)}, {answer.ended - answer.began:.3f} s, "
            f"exit {answer.status} {answer.err[:1000]!r}"
        )
        return answer

    def must(self, cwd: Path, *command: str) -> process.Answer:
        answer = self.run(cwd, *command)
        if answer.status != 0:
            raise process.Stuck(f"{command} in {cwd}: exit {answer.status}: {answer.err}")
        return answer

    def ask(self, tree: Path, *args: str) -> Any:
        """A command that meets no mishap, and has to succeed."""
        return self.must(tree, self.strata, "--json", *args).data

    def effects(self) -> dict[str, list[int]]:
        """For each once-only key, the calls that ran its command."""
        effects: dict[str, list[int]] = {}
        for line in self.effects_file.read_text().splitlines():
            effects.setdefault(line.split()[0], []).extend(numbers_in(line))
        return effects

    def exchange(self) -> None:
        """Brings each copy the records of the others. Then they have to be equal."""
        for _ in range(3):
            for copy in self.copies:
                for tree in copy.trees:
                    self.ask(tree, "status")
                self.ask(copy.root, "sync")
        digests = [self.ask(tree, "status")["digest"] for copy in self.copies for tree in copy.trees]
        if len(set(digests)) > 1:
            self.journal.fault("copies differ", digests)

    def guarded(self, work: Callable[[], None]) -> None:
        try:
            work()
        except Exception as error:
            known = isinstance(error, process.Stuck)
            self.journal.fault("stuck", error if known else traceback.format_exc())
            self.stop.set()

    @contextmanager
    def working(self, actors: list[Callable[[], None]]) -> Iterator[None]:
        threads = [threading.Thread(target=self.guarded, args=[actor]) for actor in actors]
        self.stop.clear()
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            self.stop.set()
            for thread in threads:
                thread.join()

    def wait_for(self, what: str, happened: Callable[[], object]) -> None:
        """While the actors work."""
        deadline = time.monotonic() + process.HANG_S
        while not happened():
            if self.stop.wait(0.2) or time.monotonic() > deadline:
                raise process.Stuck(f"this never happened: {what}")

    def make(self) -> None:
        (self.home / ".gitconfig").write_text(GIT_CONFIG)
        self.effects_file.touch()
        self.must(self.home, "git", "init", "--bare", "hub")
        for copy in self.copies:
            self._make_copy(copy)

    def _make_copy(self, copy: Copy) -> None:
        # A server does not die with its client.
        server = "remote.origin.receivepack=setsid --wait git-receive-pack"
        self.must(self.home, "git", "clone", "--no-local", "-c", server, "hub", str(copy.root))
        if copy is self.decider:
            for name in FILES:
                (copy.root / name).write_text(HEADING + "\n")
            self.must(copy.root, "git", "add", FILES[0])
            self.must(copy.root, "git", "commit", "-m", "Begin")
            self.must(copy.root, "git", "push", "origin", "HEAD")
            self.must(copy.root, "git", "worktree", "add", "../branch")
            copy.trees.append(copy.disk.path / "branch")
        self.ask(copy.root, "init", "--name", copy.name)
        self.ask(copy.root, "sync", "origin", "--yes", "--ledger")
        for tree in copy.trees:
            self.ask(tree, "track", *FILES)
            self.ask(tree, "view", "add", "queue")
            self.ask(tree, "view", "add", "heartbeat")
        self.ask(copy.root, "sync")
