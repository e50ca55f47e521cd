"""Records histories without a cluster, under kills, stops and wrong clocks, and checks them.

One copy decides. Records reach the others by detours, so that effects could overtake their causes.
"""

import argparse
import random
import shutil
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "soak"))

import checkers
from caller import Caller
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
    copies = world.copies + [world.decider] * 3
    actors = [Client(recording, copy, i, seeds.random()).work for i, copy in enumerate(copies)]
    if not set(kinds).isdisjoint(CAUSAL):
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
        sys.exit(f"the history and the trace are in {world.home}")


def expect_defect(world: World, kinds: list[str], seeds: random.Random) -> None:
    for _ in range(HISTORIES_FOR_DEFECT):
        if all((found := record(world, kinds, seeds)).values()):
            print("rejected by", ", ".join(found))
            return
    sys.exit(f"no history was rejected by all checkers; the last one is in {world.home}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--seconds", type=int, default=0, help="default: one history")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    parser.add_argument("--kinds", nargs="+", default=[*LINEARIZABLE, *CAUSAL])
    parser.add_argument("--defective", action="store_true", help="every checker has to object")
    args = parser.parse_args()
    home = Path(tempfile.mkdtemp(prefix="strata-histories-")).resolve()
    for line in (f"seed {args.seed}", *checkers.describe()):
        say(line)
    disks = [Disk(home / name) for name in ("desk", "box", "pi")]
    world = World(home, Path(shutil.copy(args.strata, home / "strata")), disks)
    world.make()
    if args.defective:
        expect_defect(world, args.kinds, random.Random(args.seed))
    else:
        expect_none(world, args.kinds, random.Random(args.seed), args.seconds)
    shutil.rmtree(home)


if __name__ == "__main__":
    main()
