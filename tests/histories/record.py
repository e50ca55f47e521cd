"""Records histories under kills, stops and wrong clocks, and checks them.

One copy decides. Records reach the others by detours, so that effects could overtake their causes.
With --cluster, a member and a guest both use the ledger, over a slow link.
"""

import argparse
import random
import sys
import time
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("soak", "outages")]

import checkers
import machines
from caller import Caller
from cluster_world import ClusterWorld
from disk import Disk
from history import CAUSAL, LINEARIZABLE
from journal import say
from recorder import Client, Recording
from world import World

EVENTS_PER_KIND = 60  # in one history
HISTORIES_FOR_DEFECT = 60  # a defect usually shows in the first three


def carry(world: World, seed: float) -> None:
    desk, box, pi = (Caller(world, copy, copy.root, "syncer", seed) for copy in world.copies)
    while not world.stop.wait(0.1):
        box.call("merge-state", str(desk.copy.state))
        box.call("sync")
        pi.call("sync")
        if desk.random.random() < 0.3:
            desk.call("sync")


def record(world: World, kinds: list[str], seeds: random.Random) -> dict[str, str]:
    recording = Recording(world, kinds, pause_s=0.15)
    copies = world.copies + [copy for copy in world.copies if world.decides(copy)] * 2
    actors = [Client(recording, copy, i, seeds.random()).work for i, copy in enumerate(copies)]
    if world.hub.exists() and not set(kinds).isdisjoint(CAUSAL):
        actors.append(lambda: carry(world, seeds.random()))
    with world.working(actors):
        world.wait_for("enough calls", lambda: len(recording.events) > EVENTS_PER_KIND * len(kinds))
    return checkers.objections(recording.events, world.home / "history.jsonl")


def expect_none(world: World, kinds: list[str], seeds: random.Random, seconds: int) -> None:
    journal = world.journal
    while not journal.faults:
        for checker, objection in record(world, kinds, seeds).items():
            if objection:
                journal.fault(checker, objection)
        if time.monotonic() > world.began + seconds:
            break
    say(", ".join(f"{what} {count}" for what, count in sorted(journal.tally.items())))
    for kind in kinds:
        if not any(what.endswith(f" {kind}") for what in journal.tally):
            journal.fault("no call succeeded", kind)
    if journal.faults:
        sys.exit("the run failed")


def expect_defect(world: World, kinds: list[str], seeds: random.Random, by_all: bool) -> None:
    rejected: set[str] = set()
    for _ in range(HISTORIES_FOR_DEFECT):
        found = record(world, kinds, seeds)
        rejected.update(checker for checker, objection in found.items() if objection)
        if rejected.issuperset(found) if by_all else rejected:
            print("rejected by", ", ".join(sorted(rejected)))
            return
    sys.exit(f"only these checkers rejected a history: {sorted(rejected)}")


def make_world(site: machines.Site, cluster: bool) -> World:
    if cluster:
        site.add("desk")
        site.add("box")
        world: World = ClusterWorld(site)
    else:
        disks = [Disk(site.home / name) for name in ("desk", "box", "pi")]
        world = World(site.home, Path(site.program), disks)
    world.make()
    if site.network.delay_line:
        site.network.delay(site.machines[0].address, 0.05)
    return world


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--seconds", type=int, default=0, help="default: one history")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    parser.add_argument("--kinds", nargs="+", default=[*LINEARIZABLE, *CAUSAL])
    parser.add_argument("--defective", choices=["all", "any"], help="which checkers have to object")
    parser.add_argument("--cluster", action="store_true")
    args = parser.parse_args()
    if args.cluster:
        machines.prepare()
    for line in (f"seed {args.seed}", *checkers.describe()):
        say(line)
    with machines.Site(args.strata) as site:
        world = make_world(site, args.cluster)
        if args.defective:
            expect_defect(world, args.kinds, random.Random(args.seed), args.defective == "all")
        else:
            expect_none(world, args.kinds, random.Random(args.seed), args.seconds)


if __name__ == "__main__":
    main()
