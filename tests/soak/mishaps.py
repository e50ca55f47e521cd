"""Mishaps that befall a whole copy or the hub. Each lasts until a command has met it."""

import random
import re
import shutil
import time
from functools import partial
from typing import Callable

import person
from agent import Agent
from journal import TAG
from world import Copy, Trouble, World

# How to back the state $1 up into the directory $2, and how to put it back over itself. $0 is Strata.
BACKUPS = {
    "cp": ('cp -a "$1/." "$2"', 'cp -a "$2/." "$1"'),
    "rsync": ('rsync -a "$1/" "$2"', 'rsync -a --delete "$2/" "$1"'),
    "tar": ('tar -C "$1" -cf "$2/state.tar" .', 'tar -C "$1" -xf "$2/state.tar"'),
    "strata": ('"$0" backup "$2/b.tar.gz"', '"$0" restore "$2/b.tar.gz" --replace && rm -r "$1"?*'),
}


class Mishaps:
    def __init__(self, world: World, seed: float) -> None:
        self.world = world
        self.random = random.Random(seed)

    def one_of_each(self) -> list[Callable[[], None]]:
        tools = self.random.sample(list(BACKUPS), len(BACKUPS))
        mishaps: list[Callable[[], None]] = [self.refuse_pushes]
        mishaps += [partial(self.fill, copy) for copy in self.world.copies[:2]]
        mishaps += [partial(self.restore, *pair) for pair in zip(self.world.copies * 2, tools)]
        # Only cp keeps every inode. That restore is the hardest to see, and here it matters most.
        if "cp" not in tools[:: len(self.world.copies)]:
            mishaps.append(partial(self.restore, self.world.decider, "cp"))
        self.random.shuffle(mishaps)
        return mishaps

    def linger(self, seconds_max: float) -> None:
        self.world.stop.wait(self.random.uniform(0.5, seconds_max))

    def refuse_pushes(self) -> None:
        tally, hook = self.world.journal.tally, self.world.hub / "hooks/pre-receive"
        before = tally["refused push"]
        with self.world.refusing:
            hook.symlink_to("/bin/false")
            self.world.wait_for("refused push", lambda: tally["refused push"] > before)
            self.linger(4)
            hook.unlink()

    def fill(self, copy: Copy) -> None:
        tally = self.world.journal.tally
        before = tally["full disk"]

        def is_met() -> bool:
            copy.disk.fill(0)  # again: commands give room back
            return tally["full disk"] > before

        with copy.full:
            self.world.trace(f"{copy.name}: the disk fills up")
            try:
                copy.disk.fill(self.random.randrange(64 << 10))
                self.linger(2)
                self.world.wait_for("full disk", is_met)
                self.linger(2)
            finally:
                copy.disk.free()
                self.world.trace(f"{copy.name}: the disk has room")

    def restore(self, copy: Copy, tool: str) -> None:
        """Backs the state up, lets the agents work, and puts it back. The work trees stay."""
        world, backup = self.world, self.world.home / "backup"
        args = (world.strata, str(copy.state), str(backup))
        save, put_back = (("sh", "-c", script, *args) for script in BACKUPS[tool])
        decides = copy is world.decider and tool != "strata"  # which keeps the newer ledger
        backup.mkdir()
        with copy.editing, copy.gate.alone():
            world.must(copy.root, *save)
            saved, keys, unread = time.monotonic(), set(world.effects()), copy.unread_again
        self.linger(8)
        if decides:
            self.world.wait_for("an effect after the backup", lambda: set(world.effects()) - keys)
        with world.undecided if decides else Trouble():
            with copy.editing, copy.gate.alone():
                world.must(copy.root, *put_back)
                self.mark_destroyed(copy, saved)
                copy.just_restored = set(copy.trees)
                reads = [w for w in world.journal.of("read") if w.owed and w.ended > saved]
                copy.unread_again = unread.union(*(read.saw for read in reads))
                # Ask for what the backup does not know, before a sync can give the restore away.
                agent = Agent(world, copy, copy.root, "early", self.random.random())
                for key in sorted(set(world.effects()) - keys) if decides else []:
                    agent.once(next(world.journal.numbers), key)
            if decides:
                self.linger(2)
                with copy.gate.alone():
                    person.force_move(world)
        shutil.rmtree(backup)
        world.journal.count(f"restore by {tool}")

    def mark_destroyed(self, copy: Copy, saved: float) -> None:
        """A restore may cost a write only if the backup, every acknowledged sync and the hub lack it.

        Removals and readings have no tag to look for in the hub: for them the syncs decide.
        """
        world = self.world
        refs = world.must(world.hub, "git", "rev-parse", "--glob=refs/strata").out.split()
        pattern = TAG + '|"steps","d":[0-9]+'
        found = world.run(world.hub, "git", "grep", "-ahoE", pattern, *refs, "--", "log-*").out
        published = {int(digits) for digits in re.findall("[0-9]+", found)}
        for write in world.journal.writes:
            write.rolled_back |= write.copy == copy.name and write.ended > saved
            exposed = write.copy == copy.name and write.ended > max(saved, copy.synced)
            if exposed and write.number not in published:
                write.destroyed = True
