"""The ways to share a workspace between machines. An object is one machine.

A machine is a directory. It reaches the remote through a symlink, which a partition removes.
"""
import json
import os
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

NOTES = "memory/notes.md"
UNAVAILABLE = (6, 116)
RUNNING_OR_IN_DOUBT = (115, 117)
PATIENCE_S = 180  # a command that takes longer hangs


class Unavailable(Exception):
    """The agent was told to try again later."""


class Files:
    """Plain files, copied to and from a server. As with `rsync --update`, the newer version of a file wins."""

    def __init__(self, site: Path, name: str) -> None:
        self.name = name
        self.remote = site / "remote"
        self.home = site / name
        self.root = self.home / "project"
        self.link = self.home / "remote"
        self.env = {"PATH": os.environ["PATH"], "HOME": str(self.home), "GIT_CONFIG_NOSYSTEM": "1"}
        self.root.mkdir(parents=True)
        self.remote.mkdir(exist_ok=True)
        self.reconnect()

    def create(self, tasks: list[str]) -> None:
        self.write(NOTES, "# Notes\n")
        self.sync()

    def join(self) -> None:
        self.sync()

    def disconnect(self) -> None:
        self.link.unlink(missing_ok=True)

    def reconnect(self) -> None:
        if not self.link.exists():
            self.link.symlink_to(self.remote)

    def run(self, *command: str, allowed: tuple[int, ...] = (0,),
            stdin: int = subprocess.DEVNULL) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(command, cwd=self.root, env=self.env, stdin=stdin, capture_output=True, text=True,
                              timeout=PATIENCE_S, check=False)
        if done.returncode in UNAVAILABLE:
            raise Unavailable(done.stdout + done.stderr)
        if done.returncode not in allowed:
            raise RuntimeError(f"{self.name}: {command} exited with {done.returncode}: {done.stdout}{done.stderr}")
        return done

    def sync(self, without: str = "") -> None:
        """A partial sync receives nothing that the machine `without` sent."""
        self.copy_newer("*/*.md", without)

    def copy_newer(self, pattern: str, without: str) -> None:
        if not self.link.exists():
            return

        server = self.link / "files"
        for path in self.root.glob(pattern):
            target = server / path.relative_to(self.root)
            if copy_if_newer(path, target):
                target.with_suffix(".sender").write_text(self.name)
        for path in server.glob(pattern):
            if path.with_suffix(".sender").read_text() != without:
                copy_if_newer(path, self.root / path.relative_to(server))

    def read(self, name: str) -> str:
        path = self.root / name
        return path.read_text() if path.exists() else ""

    def write(self, name: str, text: str) -> None:
        path = self.root / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        # The kernel's file times are too coarse to order two steps of a schedule.
        now = time.time_ns()
        os.utime(path, ns=(now, now))

    def add_note(self, text_read: str, line: str) -> None:
        self.write(NOTES, f"{text_read}{line}\n")

    def send(self, recipient: str, text: str) -> None:
        self.write(f"work/to-{recipient}-{self.name}-{text}.md", text + "\n")

    def inbox(self) -> list[str]:
        return [path.read_text().strip() for path in self.root.glob(f"work/to-{self.name}-*.md")]

    def claim(self, task: str, agent: str) -> int:
        """Returns the number of steps that are done."""
        return int(self.read(f"work/{task}.md") or 0)

    def checkpoint(self, task: str, agent: str, steps: int) -> None:
        self.write(f"work/{task}.md", f"{steps}\n")

    def finish(self, task: str, agent: str) -> None:
        self.write(f"work/{task}-done.md", agent + "\n")

    def once(self, key: str, command: list[str]) -> None:
        if not self.read(f"memory/{key}.md"):
            self.run(*command)
            self.write(f"memory/{key}.md", "sent\n")


def copy_if_newer(source: Path, target: Path) -> bool:
    if target.exists() and target.stat().st_mtime_ns >= source.stat().st_mtime_ns:
        return False

    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy2(source, target)
    return True


class Clone(Files):
    def __init__(self, site: Path, name: str) -> None:
        super().__init__(site, name)
        (self.home / ".gitconfig").write_text(f"[user]\nname = {name}\nemail = {name}@example.org\n"
                                              "[init]\ndefaultBranch = main\n[maintenance]\nauto = false\n"
                                              "[include]\npath = hidden-refs\n")
        self.run("git", "init", "--template=", "--bare", str(self.remote))
        self.run("git", "init", "--template=")
        self.run("git", "remote", "add", "origin", str(self.link))


class Git(Clone):
    """Git used with care: notes merge by union, and an agent acts only after its claim or mark is pushed."""

    def create(self, tasks: list[str]) -> None:
        self.write(".gitattributes", f"{NOTES} merge=union\n")
        self.write(NOTES, "# Notes\n")
        self.commit()
        self.push()

    def join(self) -> None:
        self.pull()

    def commit(self) -> None:
        self.run("git", "add", ".")
        self.run("git", "commit", "-m", "Work", allowed=(0, 1))

    def pull(self) -> None:
        if self.run("git", "fetch", allowed=(0, 128)).returncode != 0:
            raise Unavailable
        self.run("git", "merge", "--no-edit", "-X", "theirs", "origin/main")

    def push(self) -> bool:
        return self.run("git", "push", "origin", "main", allowed=(0, 1, 128)).returncode == 0

    def sync(self, without: str = "") -> None:
        """A branch arrives whole, so no sync is partial."""
        self.commit()
        with suppress(Unavailable):
            while not self.push():
                self.pull()

    def mark(self, name: str) -> bool:
        """Returns whether this machine was the first to push that file."""
        while not self.read(name):
            self.commit()
            self.write(name, self.name)
            self.commit()
            if self.push():
                return True
            self.run("git", "reset", "--hard", "HEAD~")
            self.pull()
        return False

    def add_note(self, text_read: str, line: str) -> None:
        super().add_note(self.read(NOTES), line)

    def claim(self, task: str, agent: str) -> int:
        self.mark(f"work/{task}-{agent}.md")
        return super().claim(task, agent)

    def checkpoint(self, task: str, agent: str, steps: int) -> None:
        super().checkpoint(task, agent, steps)
        self.sync()

    def once(self, key: str, command: list[str]) -> None:
        if self.mark(f"memory/{key}.md"):
            self.run(*command)


class FileTools(Clone):
    """The agents of `Files`, unchanged and without hooks, in a directory that Strata tracks and syncs."""

    tracked = "./"

    def strata(self, *words: str, agent: str = "") -> Any:
        done = self.run(os.environ["STRATA"], "--json", "--agent", agent or self.name, *words)
        return json.loads(done.stdout)["data"]

    def create(self, tasks: list[str]) -> None:
        self.write(NOTES, "# Notes\n")
        self.join()

    def join(self) -> None:
        (self.root / self.tracked).mkdir(exist_ok=True)
        self.strata("init", "--name", self.name)
        self.strata("track", self.tracked)
        others = self.refs()
        self.strata("sync", "origin", "--yes")
        (own,) = self.refs() - others
        (self.remote / f"{self.name}.ref").write_text(own)

    def refs(self) -> set[str]:
        return set(self.run("git", "-C", str(self.remote), "for-each-ref", "--format=%(refname)", "refs/strata/").stdout.split())

    @contextmanager
    def hiding(self, machine: str) -> Iterator[None]:
        """The remote's Git is started by this machine, and so reads its configuration."""
        config = self.home / "hidden-refs"
        if machine:
            ref = (self.remote / f"{machine}.ref").read_text()
            config.write_text(f"[uploadpack]\nhideRefs = {ref}\n")
        yield
        config.unlink(missing_ok=True)

    def sync(self, without: str = "") -> None:
        with self.hiding(without), suppress(Unavailable):
            self.strata("sync")


class Layer1(FileTools):
    """Notes, results and marks are in Strata. Tasks and messages are still plain files."""

    tracked = "memory/"

    def sync(self, without: str = "") -> None:
        super().sync(without)
        self.copy_newer("work/*.md", without)

    def add_note(self, text_read: str, line: str) -> None:
        self.strata("append", NOTES, line)


class Layer2(Layer1):
    """Tasks and messages are Strata's too. There are no claims, so progress is kept in the task's data."""

    def create(self, tasks: list[str]) -> None:
        super().create(tasks)
        for task in tasks:
            self.strata("add", task, "--key", task)
        self.sync()

    def send(self, recipient: str, text: str) -> None:
        self.strata("send", "--create", recipient, text)

    def inbox(self) -> list[str]:
        return [message["text"] for message in self.strata("inbox", "--limit", "0")]

    def claim(self, task: str, agent: str) -> int:
        return int(self.strata("show", f"key:{task}")["data"] or 0)

    def checkpoint(self, task: str, agent: str, steps: int) -> None:
        self.strata("update", f"key:{task}", "--data", str(steps))

    def finish(self, task: str, agent: str) -> None:
        self.strata("comment", f"key:{task}", "finished")


class Layer3(Layer2):
    """Claims, checkpoints and `once`. The first machine is the coordinator."""

    once_wait = "0s"  # a schedule cannot wait for a key that a dead machine still holds

    def claim(self, task: str, agent: str) -> int:
        """A schedule has no clock, so --take-over stands for the end of the dead agent's lease."""
        return int(self.strata("claim", f"key:{task}", "--take-over", agent=agent)["checkpoint"] or 0)

    def checkpoint(self, task: str, agent: str, steps: int) -> None:
        with suppress(Unavailable):
            self.strata("checkpoint", f"key:{task}", "--data", str(steps), agent=agent)

    def finish(self, task: str, agent: str) -> None:
        self.strata("done", f"key:{task}", agent=agent)

    def once(self, key: str, command: list[str]) -> None:
        self.run(os.environ["STRATA"], "once", "--key", key, "--wait", self.once_wait, "--", *command,
                 allowed=(0, *RUNNING_OR_IN_DOUBT))


class Layer3OnRemote(Layer3):
    """The Git remote orders the ledger."""

    def create(self, tasks: list[str]) -> None:
        super().create(tasks)
        self.as_operator("coordinator", "move", "--to-remote", "origin")

    def join(self) -> None:
        super().join()
        self.strata("sync", "origin", "--ledger", "--yes")

    def as_operator(self, *words: str) -> None:
        keyboard, terminal = os.openpty()
        self.run(os.environ["STRATA"], *words, stdin=terminal)
        os.close(terminal)
        os.close(keyboard)


ARMS = {"plain files": Files, "Git, pull and retry": Git, "Strata, file tools only": FileTools, "Strata 1": Layer1,
        "Strata 1+2": Layer2, "Strata 1+2+3, local": Layer3, "Strata 1+2+3, Git remote": Layer3OnRemote}
