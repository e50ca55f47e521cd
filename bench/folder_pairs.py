"""Two folders that Strata, Git or Unison keeps alike. Strata and Git also get a bare repository on this disk."""
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from benchmark import as_person, use_home

NOTES_IN_FOLDER = 50


def run(where: Path, *words: str) -> None:
    subprocess.run(words, cwd=where, check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


@contextmanager
def running(where: Path, *words: str, trace: Path | None = None) -> Iterator[None]:
    tracing = {"GIT_TRACE": str(trace)} if trace else {}
    with subprocess.Popen(words, cwd=where, env={**os.environ, **tracing}, start_new_session=True,
                          stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            os.killpg(process.pid, signal.SIGTERM)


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
        assert shutil.which("unison"), "unison is missing; `scripts/deps.sh bench` installs it"
        self.b.mkdir()
        self.carry()

    def carry(self) -> None:
        run(self.top, "unison", "-batch", "-silent", "-log=false", str(self.a), str(self.b))


class Tracked(Pair):
    """Only the files: the ledger stays on the first replica."""

    def __init__(self, program: str, top: Path, note_count: int) -> None:
        super().__init__(top, note_count)
        self.program = program

    def begin(self) -> None:
        self.make_repositories()
        run(self.top, "git", "init", "-q", "b")
        run(self.b, "git", "remote", "add", "origin", str(self.hub))
        for replica in (self.a, self.b):
            run(replica, self.program, "init", "--name", replica.name)
            run(replica, self.program, "track", "./", "--all")
            run(replica, self.program, "sync", "origin", "--yes")

    def carry(self) -> None:
        run(self.a, self.program, "sync")
        run(self.b, self.program, "sync")


class Shared(Tracked):
    def share_words(self, replica: Path) -> list[str]:
        return [self.program, "--quiet", "share", str(self.hub), "--yes", "--name", replica.name]

    def begin(self) -> None:
        run(self.top, "git", "init", "-q", "--bare", "hub")
        self.b.mkdir()
        for replica in (self.a, self.b):
            as_person(replica, *self.share_words(replica))


Kind = Callable[[Path, int], Pair]


def begun(top: Path, kind: Kind, note_count: int) -> Pair:
    pair = kind(Path(tempfile.mkdtemp(dir=top)), note_count)
    pair.begin()
    return pair


@contextmanager
def fresh_home() -> Iterator[Path]:
    with tempfile.TemporaryDirectory() as top:
        use_home(Path(top))
        # `share` must not start a service of the user's.
        for manager in ("systemctl", "loginctl"):
            Path(top, manager).symlink_to("/bin/true")
        os.environ["PATH"] = f"{top}:{os.environ['PATH']}"
        run(Path(top), "git", "config", "--global", "init.defaultBranch", "main")
        yield Path(top)
