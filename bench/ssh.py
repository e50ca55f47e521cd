#!/usr/bin/env python3
"""Logins and times through a real sshd on loopback: Strata with and without multiplexing, and Git without it."""
import os
import signal
import statistics
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from benchmark import ROOT, as_person, print_table, setting
from folder_pairs import Git, fresh_home, run

sys.path.append(str(ROOT / "tests/support"))
from sshd import Sshd

GIVEN = setting()
NOTE = "notes/0/0.md"
# Strata's background process ends after about this time. Until then, its logins belong to the work before.
SETTLE_SECONDS = 4


class WithGit(Git):
    """Each contender has its own server and its own global configuration."""

    def __init__(self, top: Path, servers: ExitStack) -> None:
        super().__init__(top, GIVEN.size(500, 5))
        self.server = servers.enter_context(Sshd(top / "sshd"))
        self.url = self.server.url(self.hub)
        self.select()
        run(top, "git", "config", "--global", "include.path", str(top.parent / ".gitconfig"))
        run(top, "git", "config", "--global", "core.sshCommand", self.server.command)
        run(top, "git", "init", "-q", "--bare", "hub")

    def select(self) -> None:
        os.environ["GIT_CONFIG_GLOBAL"] = str(self.top / "gitconfig")

    def begin(self) -> None:
        run(self.a, "git", "init", "-q")
        run(self.a, "git", "remote", "add", "origin", self.url)
        self.send()

    def join(self) -> None:
        run(self.top, "git", "clone", "-q", self.url, "b")

    def lock(self) -> float:
        for subject in ("Acquire", "Release"):
            (self.a / "lock").write_text(f"{subject} {time.time()}\n")
            run(self.a, "git", "add", "lock")
            run(self.a, "git", "commit", "-q", "-m", subject)

        began = time.perf_counter()
        run(self.a, "git", "fetch", "-q", "origin")
        run(self.a, "git", "push", "-q", "origin", "main~:main")
        run(self.a, "git", "push", "-q", "origin", "main")
        return time.perf_counter() - began

    def edit(self) -> float:
        with (self.a / NOTE).open("a") as note:
            note.write(f"- added at {time.time()}\n")

        began = time.perf_counter()
        self.carry()
        seconds = time.perf_counter() - began
        assert (self.a / NOTE).read_text() == (self.b / NOTE).read_text(), "the edit has not arrived"
        return seconds


class WithStrata(WithGit):
    def __init__(self, top: Path, servers: ExitStack, multiplexes: bool) -> None:
        super().__init__(top, servers)
        if not multiplexes:
            run(top, "git", "config", "--global", "strata.sshMultiplexing", "false")

    def use_home_of(self, replica: Path) -> None:
        """Replicas with one home directory would share one connection, which two machines cannot."""
        home = self.top / f"home-{replica.name}"
        home.mkdir(exist_ok=True)
        os.environ["HOME"] = str(home)

    def share(self, replica: Path) -> None:
        self.use_home_of(replica)
        as_person(replica, GIVEN.strata, "--quiet", "share", self.url, "--yes", "--name", replica.name)

    def begin(self) -> None:
        self.share(self.a)

    def join(self) -> None:
        self.b.mkdir()
        self.share(self.b)

    def lock(self) -> float:
        self.use_home_of(self.a)
        began = time.perf_counter()
        run(self.a, GIVEN.strata, "--agent", "ann", "lock", "deploy", "--", "true")
        return time.perf_counter() - began

    def carry(self) -> None:
        for replica in (self.a, self.b):
            self.use_home_of(replica)
            run(replica, GIVEN.strata, "sync")


def logins(contenders: list[WithGit], work: Callable[[WithGit], object]) -> list[str]:
    """Each count starts without a connection."""
    cells = []
    for one in contenders:
        one.select()
        one.server.signal_connections(signal.SIGKILL)
        time.sleep(0.5)

        logins_before, sessions_before = one.server.logins(), one.server.sessions()
        work(one)
        time.sleep(SETTLE_SECONDS)
        cells.append(f"{one.server.logins() - logins_before} ({one.server.sessions() - sessions_before})")
    return [*cells, ""]


def times(contenders: list[WithGit], work: Callable[[WithGit], float]) -> list[str]:
    """The contenders take turns. The first round only warms up."""
    seconds: dict[WithGit, list[float]] = {one: [] for one in contenders}
    sessions: dict[WithGit, list[int]] = {one: [] for one in contenders}
    for _ in range(1 + GIVEN.size(11, 1)):
        for one in contenders:
            one.select()
            sessions_before = one.server.sessions()
            seconds[one].append(work(one))
            sessions[one].append(one.server.sessions() - sessions_before)

    ms = {one: statistics.median(seconds[one][1:]) * 1000 for one in contenders}
    cells = [f"{ms[one]:,.0f} ms ({statistics.median(sessions[one][1:])})" for one in contenders]
    return [*cells, f"{ms[contenders[0]] / ms[contenders[-1]]:.2f}"]


def main() -> None:
    with fresh_home() as top, ExitStack() as servers:
        contenders = [WithStrata(top / "on", servers, multiplexes=True), WithStrata(top / "off", servers, multiplexes=False),
                      WithGit(top / "git", servers)]
        rows = [["logins of a first `share`, or of a push", *logins(contenders, lambda one: one.begin()), "3"],
                ["logins of ten locks", *logins(contenders, lambda one: [one.lock() for _ in range(10)]), "1"],
                ["a lock, or a fetch and two pushes", *times(contenders, lambda one: one.lock()), "0.5"]]
        for one in contenders:
            one.select()
            one.join()
        rows.append(["an edit and two syncs, or add, commit, push and pull", *times(contenders, lambda one: one.edit()), "0.7"])
        time.sleep(SETTLE_SECONDS)

    print_table(["Work (SSH sessions)", "Strata", "Strata without multiplexing", "Git", "Times Git", "Goal"], rows)


if __name__ == "__main__":
    main()
