"""The person commits, amends, resets and reverts on the target, and answers cases."""

import fcntl
import json
import random
import socket
import socketserver
import threading
from contextlib import contextmanager, suppress
from typing import Iterator

from land_world import CONTESTED, PERSON, Event, World, content, new_token


def call_operator(world: World, dice: random.Random, *action: str) -> None:
    """Lets the operator act in the middle of an agent's work. The agent may be sandboxed, so the round does it."""
    with socket.socket(socket.AF_UNIX) as line:
        line.connect(str(world.home / "operator"))
        line.sendall(json.dumps([dice.random(), *action]).encode() + b"\n")
        line.recv(1)


class Person:
    def __init__(self, world: World, dice: random.Random) -> None:
        self.world, self.dice, self.tree = world, dice, world.desk

    def git(self, *args: str) -> bool:
        return self.world.git(PERSON, self.tree, *args).returncode == 0

    def write(self, path: str | None = None) -> str:
        token = new_token(0)
        path = path or f"mine-{token}"
        (self.tree / path).write_text(content(path, token))
        self.git("add", path)
        return path

    def recent_commits(self) -> list[str]:
        """All but those that have set the project up."""
        return self.world.read(self.tree, "rev-list", "--first-parent", "-3", "HEAD", "^begun").split()

    def commit(self) -> None:
        self.git("commit", "-m", "Mine", "--", self.write())

    def contest(self, path: str | None = None) -> None:
        path = path or self.dice.choice(CONTESTED)
        if path == CONTESTED[-1] and self.git("rm", path):
            self.git("commit", "-m", "Delete", "--", path)
        else:
            self.git("commit", "-m", "Change", "--", self.write(path))

    def amend(self) -> None:
        added = self.world.read(self.tree, "diff", "--name-only", "--diff-filter=A", "HEAD~", "HEAD").split()
        if self.recent_commits() and added:
            self.git("rm", self.dice.choice(added))
            self.write()
            self.git("commit", "--amend", "--no-edit")

    def reset(self) -> None:
        if self.recent_commits():
            self.git("reset", "--hard", "HEAD~")

    def revert(self) -> None:
        commits = self.recent_commits()
        if commits and not self.git("revert", "--no-edit", "-m", "1", self.dice.choice(commits)):
            self.git("revert", "--abort")

    def mend(self) -> None:
        if self.git("rm", "broken-*"):
            self.git("commit", "-m", "Mend the check")

    def rest(self) -> None:
        """Calls are answered in order. So after this one, no call of a killed agent is still under way."""

    def act(self, name: str | None = None, *args: str) -> None:
        """There is one operator, so actions take turns."""
        name = name or self.dice.choice(["commit", "commit", "contest", "amend", "reset", "revert", "mend"])
        settings = self.world.settings
        with open(self.world.home / "person.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not self.git("switch", "main"):
                return  # an agent has it
            if settings.remote:
                self.git("fetch", "origin", "main")
                self.git("reset", "--hard", "origin/main")

            before = self.world.read(self.tree, "rev-parse", "HEAD").strip()
            getattr(self, name)(*args)
            self.world.note("did", name=f"person: {name}")

            if settings.remote:
                self.git("push", f"--force-with-lease=main:{before}", "origin", "main")
            if not settings.checked_out:
                self.git("switch", "--detach")

    @contextmanager
    def on_call(self) -> Iterator[None]:
        """Answers call_operator()."""
        world = self.world

        class Call(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                if request := self.rfile.readline():
                    seed, *action = json.loads(request)
                    Person(world, random.Random(seed)).act(*action)

        with socketserver.UnixStreamServer(str(world.home / "operator"), Call) as server:
            threading.Thread(target=server.serve_forever, args=(0.05,)).start()
            try:
                yield
            finally:
                server.shutdown()

    def clear_locks(self) -> None:
        """While nothing runs: what Git has left when it was killed together with an agent."""
        for repository in (self.tree / ".git", self.world.hub):
            for pattern in ("index.lock", "HEAD.lock", "packed-refs.lock", "refs/**/*.lock", "worktrees/*/*.lock"):
                for lock in repository.glob(pattern):
                    with suppress(FileNotFoundError):
                        lock.unlink()

    def answer(self, case: Event) -> None:
        if case["kind"] == "bypass":
            self.world.must(PERSON, self.tree, "landing", "waive", case["subject"])
        elif case["kind"] == "landing":
            self.act("mend")
            self.world.strata(PERSON, self.tree, "landing", "retry", self.world.target)
        elif case["kind"] == "stopped":
            self.world.strata(PERSON, self.tree, "resume")
        elif case["kind"] == "failed":
            self.world.strata(PERSON, self.tree, self.dice.choice(["reopen", "reopen", "cancel"]), case["subject"])
        else:
            return
        self.world.note("did", name=f"answer: {case['kind']}")
