"""Agents work on a cluster of three machines, while outages befall it. See docs/internals/checkers.md.

A round has each kind of outage once, and each kind of work. Only the first has no recovery.
After a round, the soak's checker compares the copies with what Strata acknowledged, and the
checkers of histories judge it.
"""

import argparse
import math
import random
import sys
import time
from functools import partial
from pathlib import Path
from typing import Callable

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("soak", "histories")]

import checker
import checkers
import formation
import machines
import person
from agent import Agent
from cluster_world import ClusterWorld
from history import CAUSAL, LINEARIZABLE
from journal import say
from keeper import CHORES, Keeper
from locked_files import LockedFiles
from outages import Outage, Outages
from recorder import Client, Recording

WORK = "fact count task done message read once spend append".split() + CHORES
WORK += ["acquire lock", "acquire claim", "start operation", "write register", "survey task"]
DISK_MB = 300  # etcd alone reserves 128 MB
SHORT_S = 60  # a shorter run has brief outages


def play_round(outages: Outages, due: list[Outage], recording: Recording, files: LockedFiles, end: float) -> None:
    world, seeds = outages.world, outages.random
    tally, before = world.journal.tally, world.journal.tally.copy()
    actors: list[Callable[[], None]] = []
    for copy in world.copies:
        actors.append(partial(person.work, world, copy))
        actors.append(Keeper(world, copy, copy.root, "keeper", seeds.random()).work)
        actors += [Agent(world, copy, copy.root, a, seeds.random()).work for a in copy.agents]
        actors += [Client(recording, copy, i, seeds.random()).work for i in range(2)]
        actors.append(files.actor(copy, seeds.random()))
    with world.working(actors):
        for outage in due:
            outages.befall(outage)
            if world.stop.is_set() or time.monotonic() > end:
                return
        for what in WORK:
            world.wait_for(what, lambda: tally[what] > (0 if what in CHORES else before[what]))
        files.await_handovers()


def soak(world: ClusterWorld, seconds: int, seed: int, only: list[str]) -> None:
    journal = world.journal
    outages = Outages(world, seed, brief=seconds < SHORT_S)
    kinds = [kind for kind in outages.kinds if not only or kind.__name__ in only]
    world.make(with_locked_files=True)
    files = LockedFiles(world, lease_s=3, pause_s=3)
    end = math.inf  # the first round is whole
    recovers = outages.lost_members_return in kinds
    others = [kind for kind in kinds if kind != outages.lost_members_return]
    due = outages.random.sample(others, len(others))
    while True:
        recording = Recording(world, LINEARIZABLE + CAUSAL, pause_s=1.5)
        play_round(outages, due, recording, files, end)
        end = world.began + seconds
        for name, why in checkers.objections(recording.events, world.home / "history.jsonl").items():
            if why:
                journal.fault(f"history rejected by {name}", why)
        checker.check(world)
        files.check()
        say(f"round checked at {time.monotonic() - world.began:.0f} s")
        for title, names in (("acknowledged", WORK), ("outages", [k.__name__ for k in kinds])):
            say(f"  {title}: " + ", ".join(f"{name} {journal.tally[name]}" for name in names))
        owes_recovery = recovers and not journal.tally["lost_members_return"]
        if journal.faults or (time.monotonic() > end and not owes_recovery):
            return
        due = outages.random.sample(others, len(others))
        if recovers:
            outages.lose_majority()
            due.insert(0, outages.lost_members_return)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--seconds", type=int, default=3600, help="0: each outage once")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    parser.add_argument("--only", nargs="+", metavar="OUTAGE", help="as named in outages.py")
    args = parser.parse_args()
    machines.prepare()
    for line in (f"a cluster for {args.seconds} s, seed {args.seed}", *checkers.describe()):
        say(line)
    with machines.Site(args.strata) as site:
        for name in formation.NAMES:
            site.add(name, DISK_MB + args.seconds // 5)
        world = ClusterWorld(site)
        world.guarded(partial(soak, world, args.seconds, args.seed, args.only))
        if world.journal.faults:
            sys.exit(f"soak: failed with seed {args.seed}")
    say("nothing lost, nothing twice, never two holders")


if __name__ == "__main__":
    main()
