"""How records travel between the three replicas, and how that goes wrong."""

import copy
import random
import re
import signal
import time
from abc import ABC, abstractmethod

import clusters
from files_journal import QUEUE, Round
from files_replica import Replica
from machines import Site, wait_for
from process import Stuck

NAMES = ("desk", "box", "pi")
# The clocks begin this far behind, and catch up. If they ran ahead, each save would look old by its file's timestamp.
HOURS = 2
SYNCS_MAX = 5  # a replica may answer received records with new ones, but not for ever
IGNORED = "scratch/"
PRIVATE = "own"  # the files of skipped kinds are below it, and no commit has them
GIT_CONFIG = """[user]
name = Ann
email = ann@example.invalid
[core]
editor = true
[init]
defaultBranch = main
[maintenance]
auto = false
"""


class Transport(ABC):
    def __init__(self, site: Site, chance: random.Random) -> None:
        self.site = site
        self.chance = chance
        self.hours_behind = HOURS
        self.replicas = [Replica(site.add(name)) for name in NAMES]

        self.hub = str(site.home / "hub.git")
        for replica in self.replicas:
            (replica.machine.disk.path / ".gitconfig").write_text(GIT_CONFIG)
            replica.machine.set_clock(-3600 * HOURS)
        first, *others = self.replicas
        first.must("git", "init", "--bare", self.hub)
        first.must("git", "clone", self.hub, ".")
        first.write(".gitignore", f"{IGNORED}\n")
        first.write(QUEUE, "# Queue\n")
        first.must("git", "add", ".")
        first.must("git", "commit", "-m", "Begin")
        first.must("git", "push", "-u", "origin", "main")
        for replica in others:
            replica.must("git", "clone", self.hub, ".")

    @abstractmethod
    def connect(self) -> None:
        """Makes the three directories replicas of one workspace."""

    @abstractmethod
    def exchange(self, replica: Replica, journal: Round) -> None:
        """Lets a replica send and receive, if it is online."""

    @abstractmethod
    def kill(self, replica: Replica) -> None:
        """Kills a process of Strata."""

    def set_online(self, replica: Replica, online: bool) -> None:
        replica.online = online

    def pass_time(self) -> None:
        """An hour goes by, if one is left. No save stays unrecorded for that long."""
        self.hours_behind = max(0, self.hours_behind - 1)
        for replica in self.replicas:
            replica.ask("status")
            replica.machine.set_clock(-3600 * self.hours_behind)

    def agree(self) -> bool:
        return len({replica.ask("status")["digest"] for replica in self.replicas}) == 1

    def settle(self) -> None:
        for replica in self.replicas:
            self.set_online(replica, True)
        wait_for("the same records on all replicas", self.agree)


class GitSync(Transport):
    options: tuple[str, ...] = ()

    def connect(self) -> None:
        ids = copy.copy(self.chance)  # so that a seed gives the same texts over each transport
        for replica in self.replicas:
            replica.must("env", f"SOAK_SEED={ids.getrandbits(31)}", "strata", "init", "--name", replica.name)
            replica.ask("fact", "set", replica.name, "is", "here")
            replica.ask("sync", "origin", "--yes", *self.options)

    def exchange(self, replica: Replica, journal: Round) -> None:
        replica.ask("sync" if replica.online else "status")

    def kill(self, replica: Replica) -> None:
        writes = self.chance.randint(1, self.chance.choice([10, 100]))
        if replica.daemon:
            replica.kill_daemon()
            replica.start_daemon("watch")
        replica.machine.run("env", f"SOAK_KILL_AT={writes}", "strata", "sync" if replica.online else "status")

    def agree(self) -> bool:
        for _ in range(SYNCS_MAX):
            for replica in self.replicas + self.replicas[:-1]:
                replica.ask("sync")
            if super().agree():
                return True
        raise Stuck("the replicas still differ after several syncs")


class GitCommits(GitSync):
    """The files also travel in automatic commits."""

    options = ("--git-records",)

    def exchange(self, replica: Replica, journal: Round) -> None:
        way = self.chance.choice(["sync", "sync", "fetch", "pull", "commit", "commit"])
        method = self.chance.choice(["--rebase", "--no-rebase"])
        if way == "sync":
            super().exchange(replica, journal)
            return

        if way == "commit":
            self.add_all(replica)
            replica.must("git", "commit", "--allow-empty", "-m", "Save the workspace")
        if not replica.online:
            return

        if way == "fetch":
            replica.must("git", "fetch")
            return
        # A pull may undo an uncommitted edit, or a deletion, before any process of Strata could see it.
        if way == "pull" or any(replica.read(path) is None for path in replica.unrecorded):
            replica.ask("status")
        self.pull(replica, method, journal)
        replica.must("git", "push")

    def add_all(self, replica: Replica) -> None:
        replica.must("git", "add", "--all", "--", ".", f":!{PRIVATE}")

    def pull(self, replica: Replica, method: str, journal: Round) -> None:
        """Git asks no merge driver about a deleted or renamed file. After such a conflict, it goes on with what Git left."""
        answer = replica.machine.run("git", "pull", method)
        if "up to date" not in answer.out:
            journal.pulled.add(replica.name)

        while answer.status != 0:
            conflicts = set(re.findall(r"CONFLICT \((.*?)\)", answer.out))
            if not conflicts or conflicts & {"content", "add/add"}:
                raise Stuck(f"`git pull` on {replica.name}: {answer.out}{answer.err}")
            self.site.trace(f"{replica.name} goes on after {answer.out!r}")
            self.add_all(replica)
            answer = replica.machine.run("git", "rebase" if method == "--rebase" else "merge", "--continue")

        if replica.must("git", "ls-files", "--unmerged"):  # by the autostash
            self.site.trace(f"{replica.name} goes on after a conflict of the autostash")
            self.add_all(replica)


class Cluster(Transport):
    def connect(self) -> None:
        first, *others = [replica.machine for replica in self.replicas]
        clusters.start(first)
        for machine in others:
            clusters.join(machine, first)
        clusters.await_members(first, *others)

        # Only a service that is our child can be paused reliably.
        for replica in self.replicas:
            clusters.stop_service(replica.machine)
            self.start_service(replica)

    def agree(self) -> bool:
        """A task that was ticked without a quorum shows `done?` until the cluster has accepted its end."""
        # A new folder waits until it is quiet, and deletions wait with it. Under our slow clocks, that takes a minute.
        has_waiting_folder = any(replica.read(".git/strata/views/new-folders") for replica in self.replicas)
        if has_waiting_folder or not super().agree():
            return False
        return not any("done?" in (replica.read(QUEUE) or "") for replica in self.replicas)

    def start_service(self, replica: Replica) -> None:
        replica.start_daemon("serve", "--port", "0")

    def kill_service(self, replica: Replica) -> None:
        replica.kill_daemon()
        wait_for("the end of etcd", lambda: not replica.machine.signal(signal.SIGKILL))

    def exchange(self, replica: Replica, journal: Round) -> None:
        time.sleep(0.15)  # the services need about 0.1 s for an edit

    def kill(self, replica: Replica) -> None:
        self.kill_service(replica)
        self.start_service(replica)

    def set_online(self, replica: Replica, online: bool) -> None:
        """Without network namespaces, no link can be cut."""
        super().set_online(replica, online)
        network = self.site.network
        network.heal()
        for each in self.replicas:
            if network.namespaces and not each.online:
                network.isolate(each.machine.address)


TRANSPORTS: dict[str, type[GitSync] | type[Cluster]] = {"sync": GitSync, "commits": GitCommits, "cluster": Cluster}
