"""Agents on three copies use all layers at once and meet every kind of mishap.

The run has rounds. After each, the checker compares the copies with what Strata acknowledged.
The seed fixes each actor's choices, but not how the actors interleave. So a run that finds
a fault keeps its directory, where the file `trace` lists every command.
"""

import argparse
import math
import os
import random
import shutil
import signal
import sys
import tempfile
import time
from functools import partial
from pathlib import Path
from typing import Callable

import checker
import disk
import person
from agent import Agent, Syncer
from editor import Editor
from journal import say
from keeper import CHORES, Keeper
from mishaps import BACKUPS, Mishaps
from world import World

ROUND_S = 180
# Each of these has to happen in every round. On a slow machine the round takes longer for that.
WORK = "fact count task queued done message read once spend settled".split()
WORK += "append insertion removal rewrite sync".split() + CHORES
MISHAPS = ["kill", "killed sync", "clock ahead", "clock behind", "full disk", "refused push"]
MISHAPS += [f"restore by {tool}" for tool in BACKUPS]


def actors(world: World, seeds: random.Random) -> list[Callable[[], None]]:
    works: list[Callable[[], None]] = [partial(person.work, world, world.decider)]
    for copy in world.copies:
        works.append(Syncer(world, copy, copy.root, "syncer", seeds.random()).work)
        works.append(Keeper(world, copy, copy.root, "keeper", seeds.random()).work)
        for tree in copy.trees:
            works.append(Editor(world, copy, tree, "editor", seeds.random()).work)
        for i, name in enumerate(copy.agents):
            tree = copy.trees[i % len(copy.trees)]
            works.append(Agent(world, copy, tree, name, seeds.random()).work)
    return works


def play_round(world: World, seeds: random.Random, end: float, cut_off: float) -> None:
    """It lasts until `end`, or until all has happened, but not beyond `cut_off`."""
    tally, before = world.journal.tally, world.journal.tally.copy()
    mishaps = Mishaps(world, seeds.random())
    with world.working(actors(world, seeds)):
        due = mishaps.one_of_each()
        while not world.stop.is_set() and (due or time.monotonic() < end):
            mishaps.linger(3)
            (due or mishaps.one_of_each()).pop()()
            if time.monotonic() > cut_off:
                return
        for what in WORK + MISHAPS:
            world.wait_for(what, lambda: tally[what] > (0 if what in CHORES else before[what]))


def soak(world: World, seconds: int, seed: int) -> None:
    seeds, journal = random.Random(seed), world.journal
    world.make()
    rounds = max(1, math.ceil(seconds / ROUND_S))
    for i in range(1, rounds + 1):
        cut_off = world.began + seconds if i > 1 else math.inf
        world.guarded(partial(play_round, world, seeds, world.began + seconds * i / rounds, cut_off))
        checker.check(world)
        elapsed_s, busy_s = time.monotonic() - world.began, sum(os.times()[:4])
        destroyed = sum(write.destroyed for write in journal.writes)
        say(f"round {i} of {rounds} checked at {elapsed_s:.0f} s; {busy_s / elapsed_s:.2f} cores")
        for title, names in (("acknowledged", WORK), ("mishaps", MISHAPS + ["forced move"])):
            say(f"  {title}: " + ", ".join(f"{name} {journal.tally[name]}" for name in names))
        say(f"  restores may have destroyed {destroyed} of {len(journal.writes)} writes")
        if journal.faults or elapsed_s >= seconds:  # a slow machine has fewer rounds
            return
        for repository in [world.hub] + [copy.root for copy in world.copies]:
            world.must(repository, "git", "gc", "--quiet", "--prune=now")


def main() -> None:
    parser = argparse.ArgumentParser(prog="tests/soak", description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--seconds", type=int, default=3600)
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    parser.add_argument("--no-mount", action="store_true", help="only pretend that disks are full")
    parser.add_argument("--in-namespace", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if not args.in_namespace and not args.no_mount:
        disk.enter_namespace()
    signal.signal(signal.SIGTERM, signal.default_int_handler)

    home = Path(tempfile.mkdtemp(prefix="strata-soak-")).resolve()
    tmpfs_mb = 64 + args.seconds // 3 if args.in_namespace else None
    say(f"{args.seconds} s, seed {args.seed}, in {home}")
    say("a full disk is " + (f"a tmpfs of {tmpfs_mb} MB" if tmpfs_mb else "a preloaded ENOSPC"))
    small = [home / "desk", home / "box"]
    disks = [disk.Tmpfs(path, tmpfs_mb) if tmpfs_mb else disk.Disk(path) for path in small]
    disks.append(disk.Disk(home / "pi"))  # on the machine's disk, a flush takes time
    # A copy of the program, so that a build does not disturb the run.
    world = World(home, Path(shutil.copy(args.strata, home / "strata")), disks)
    try:
        world.guarded(partial(soak, world, args.seconds, args.seed))
    finally:
        for copy in world.copies:
            copy.disk.close(keep=bool(world.journal.faults))
    if world.journal.faults:
        sys.exit(f"soak: failed with seed {args.seed}; the copies and the trace are in {home}")
    shutil.rmtree(home)
    say("nothing lost, nothing twice")


if __name__ == "__main__":
    main()
