"""The soak's world with its ledger on a Git remote, and the mishaps of that remote and of its three clones."""

import os
import random
import shutil
import signal
import struct
import subprocess
import time
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Callable, Iterator

import locked_files
import person
from caller import SHIFTS_S
from disk import Disk
from git_remotes import Remote
from machines import Site
from process import CONFLICT, DENIED, FAILED, HANG_S, TIMEOUT, UNAVAILABLE, UNKNOWN, Door, Stuck, no_door
from world import GIT_CONFIG, Copy, World

OUTAGES_S = (1, 1, 2, 3, 5, 25)  # the last one outlasts a command's deadline
SERVICE_LIFE_S_MAX = 60
RESTART_S_MAX = 3
BRANCH = "soak"  # Gitea protects its default branch


def processes_of(copy: Copy) -> Iterator[Path]:
    """Each process of a clone has mapped the file with its clocks."""
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if bytes(copy.disk.path / "clocks") in (entry / "maps").read_bytes():
                yield entry


class GitWorld(World):
    undecided_statuses = (UNAVAILABLE, UNKNOWN)
    has_late_entries = True

    def __init__(self, site: Site, remote: Remote) -> None:
        super().__init__(site.home, Path(site.program), [Disk(site.home / name) for name in ("desk", "box", "pi")])
        self.remote = remote
        self.clone_env = {**site.env, "SOAK_GIT": str(shutil.which("git"))}
        shutil.copy(Path(__file__).with_name("git_shim.sh"), site.home / "bin/git")

    def decides(self, copy: Copy) -> bool:
        return True

    def place_of(self, cwd: Path) -> tuple[dict[str, str], Door]:
        if cwd == self.home:
            return super().place_of(cwd)
        return {**self.clone_env, "SOAK_MACHINE": str(cwd.parent), "SOAK_CLOCKS": str(cwd.parent / "clocks")}, no_door

    def set_clock(self, copy: Copy, wall_s: int) -> None:
        """The boot clocks of the clones are always days apart. Running processes have mapped the file."""
        clocks = copy.disk.path / "clocks"
        clocks.touch()
        with open(clocks, "r+b") as file:
            file.write(struct.pack("qq", wall_s, 200_000 * [*self.copies, copy].index(copy)))

    def kill_strata(self, copy: Copy) -> None:
        """Also the background process, which is no child of the soak, and the shared SSH connection."""
        for entry in processes_of(copy):
            with suppress(OSError):
                is_connection = b"[mux]" in (entry / "cmdline").read_bytes()
                if is_connection or os.readlink(entry / "exe") == self.strata:
                    os.kill(int(entry.name), signal.SIGKILL)

    def end_processes(self, copy: Copy) -> None:
        """The Git of a killed process may still write. So this waits for it."""
        deadline = time.monotonic() + HANG_S
        while any(processes_of(copy)) and time.monotonic() < deadline:
            self.kill_strata(copy)
            time.sleep(0.1)

    def end(self) -> None:
        for copy in self.copies:
            self.end_processes(copy)

    def serve(self, copy: Copy, seed: float) -> None:
        """An actor. It runs the clone's sync service, kills it now and then, and restarts it as systemd would.
        A service also ends if a mishap makes its first sync fail."""
        chance = random.Random(seed)
        command = [self.strata, "sync", "--watch", "auto"]
        env, _ = self.place_of(copy.root)
        while not self.stop.wait(chance.uniform(0, RESTART_S_MAX)):
            with open(copy.disk.path / "service.log", "ab") as log:
                service = subprocess.Popen(
                    command, cwd=copy.root, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
                )

            deadline = time.monotonic() + chance.uniform(0, SERVICE_LIFE_S_MAX)
            while not self.stop.wait(0.2) and service.poll() is None and time.monotonic() < deadline:
                pass

            if service.poll() is None:
                os.killpg(service.pid, signal.SIGKILL)
            status = service.wait()
            self.trace(f"the sync service of {copy.name} has ended with {status}")
            self.journal.count("service killed" if status == -signal.SIGKILL else "service failed")
            if status not in (-signal.SIGKILL, FAILED, CONFLICT, DENIED, TIMEOUT, UNAVAILABLE, UNKNOWN):
                self.journal.fault("a sync service has crashed", f"{status}; see {log.name}")

    def exchange(self) -> None:
        for copy in (*self.copies, *self.copies[:-1]):
            self.at_rest(copy, "sync")

    def at_rest(self, copy: Copy, *args: str) -> str:
        """No mishap excuses a refusal here."""
        return self.must(copy.root, self.strata, "--agent=pat", "--wait=80s", *args).out.strip()

    def commit_files(self, copy: Copy) -> None:
        """Publishes the files that Strata has written into this clone, for fresh clones."""
        self.must(copy.root, "git", "add", "--all")
        self.must(copy.root, "git", "commit", "--allow-empty", "--message", "Name the ledger")
        self.must(copy.root, "git", "push", "--force", "origin", f"HEAD:refs/heads/{BRANCH}")

    def as_operator(self, copy: Copy, *args: str) -> None:
        answer = person.at_terminal(self, copy, *args, "--yes", "--wait=1m")
        if answer.status != 0:
            raise Stuck(f"{args} on {copy.name}: exit {answer.status}: {answer.err}")

    def make(self) -> None:
        (self.home / ".gitconfig").write_text(GIT_CONFIG)
        if self.remote.ssh_command:
            # As on three machines, each clone has its own SSH settings, and so its own connection.
            command = self.remote.ssh_command + ' -o SetEnv=MACHINE="$SOAK_MACHINE"'
            self.must(self.home, "git", "config", "--global", "core.sshCommand", command)
        self.effects_file.touch()
        for copy in self.copies:
            self.set_clock(copy, 0)
            self.must(self.home, "git", "clone", "--no-local", self.remote.url, str(copy.root))
            if self.hub.exists():  # a server does not die with its client
                self.must(copy.root, "git", "config", "remote.origin.receivepack", "setsid --wait git-receive-pack")

            self.ask(copy.root, "init", "--name", copy.name, "--wait=1m")
            if copy is self.decider:
                self.as_operator(copy, "coordinator", "move", "--to-remote", "origin")
                self.commit_files(copy)
                locked_files.create(copy)
            self.track_locked_files(copy)

    def track_locked_files(self, copy: Copy) -> None:
        """Git ignores them, so that they travel only through Strata."""
        (copy.root / ".git/info").mkdir(exist_ok=True)
        with open(copy.root / ".git/info/exclude", "a") as exclude:
            exclude.write(f"/{locked_files.FOLDER}/\n")

        if copy is not self.decider:
            self.at_rest(copy, "sync")
        self.at_rest(copy, "track", *locked_files.PATHS)
        if copy is self.decider:
            self.at_rest(copy, "sync")


class Mishaps:
    def __init__(self, world: GitWorld, seed: int, brief: bool) -> None:
        self.world = world
        self.random = random.Random(seed)
        self.brief = brief
        self.outages_s = OUTAGES_S[:1] if brief else OUTAGES_S
        self.kinds: list[Callable[[Copy], None]] = [
            self.lost_push,
            self.lost_reply,
            self.delayed_push,
            self.kill_during_push,
            self.outage_during_push,
            self.skewed_clock,
        ]
        self.kinds *= 1 if brief else 3

    @contextmanager
    def next_push(self, copy: Copy) -> Iterator[list[str]]:
        """Gives the arguments of a push that has not left. After the block, its sender sees a broken connection."""
        saved = copy.disk.path / "push"
        intercept = copy.disk.path / "intercept"
        intercept.mkdir()
        try:
            self.world.wait_for(f"a push of {copy.name}", saved.exists)
            yield saved.read_text().splitlines()
        finally:
            while intercept.exists():  # a shim may add a file meanwhile
                shutil.rmtree(intercept, ignore_errors=True)
            saved.unlink(missing_ok=True)

    def deliver(self, push: list[str], what: str) -> bool:
        was_taken = self.world.run(self.world.home, "git", *push).status == 0
        self.world.journal.count(f"{what} {'taken' if was_taken else 'refused'}")
        return was_taken

    def lost_push(self, copy: Copy) -> None:
        with self.next_push(copy):
            pass

    def lost_reply(self, copy: Copy) -> None:
        """Only a push that wins its race has a reply worth losing, so there are several tries."""
        for _ in range(3):
            with self.next_push(copy) as push:
                if self.deliver(push, "unanswered push"):
                    return

    def delayed_push(self, copy: Copy) -> None:
        with self.next_push(copy) as push:
            pass
        time.sleep(self.random.choice((0, 0.3, 1)))  # the sender tries again after 0.3 s
        self.deliver(push, "late push")

    def kill_during_push(self, copy: Copy) -> None:
        with self.next_push(copy) as push, copy.off:
            self.world.kill_strata(copy)
            self.deliver(push, "orphaned push")

    def outage_during_push(self, copy: Copy) -> None:
        arrives_before = self.random.random() < 0.5
        with self.next_push(copy) as push:
            if arrives_before:
                self.deliver(push, "unanswered push")
            self.world.remote.set_reachable(False)

        time.sleep(self.random.choice(self.outages_s))
        self.world.remote.set_reachable(True)
        if not arrives_before:
            self.deliver(push, "late push")

    def skewed_clock(self, copy: Copy) -> None:
        """It stays wrong until the round ends."""
        self.world.set_clock(copy, self.random.choice((-1, 1)) * self.random.choice(SHIFTS_S))
