"""Scripted agents and a person work on real Git, and a checker judges the four promises of landing.

Each round has a new repository and a seed of its own. The seed fixes the choices, but not the moments
of kills, nor how two jobs interleave. So a round that finds a fault keeps its directory. There, `trace`
lists every command, `journal` what the actors did, and `checks` what the check saw.
"""

import argparse
import random
import shutil
import signal
import sys
import tempfile
import time
from collections import Counter
from dataclasses import replace
from pathlib import Path

from land_checker import Checker
from land_days import DaysRound
from land_round import Round, server_of
from land_undo import UndoRound
from land_world import Settings, Stuck, World

METHODS = ("rebase", "merge", "squash")


def say(text: str) -> None:
    print(f"soak: {text}", flush=True)


def settings_of(program: Path, seed: int) -> Settings:
    """Any nine seeds in a row have each method with each kind of target."""
    place = (seed + seed // 3) % 3
    return Settings(str(program), seed, METHODS[seed % 3], remote=place == 0, checked_out=place != 1)


def judge_landing(world: World, tally: Counter[str]) -> list[str]:
    Round(world).play()
    checker = Checker(world)
    faults = checker.faults()
    tally.update({"tasks done": len(checker.done), "landings": len(checker.history.by_product)})
    return faults


def judge_undoing(world: World, tally: Counter[str]) -> list[str]:
    undoing = UndoRound(world)
    faults = undoing.play()
    tally.update({"tasks done": sum(task["state"] == "done" for task in undoing.tasks())})
    return faults


def judge_days(world: World, tally: Counter[str]) -> list[str]:
    days = DaysRound(world)
    faults = list(days.play())
    tally.update({"tasks done": sum(task["state"] == "done" for task in days.tasks())})
    return faults


KINDS = {"landing": judge_landing, "undo": judge_undoing, "days": judge_days}


def play_round(settings: Settings, kind: str, tally: Counter[str]) -> bool:
    seed = settings.seed
    home = Path(tempfile.mkdtemp(prefix=f"strata-landing-{seed}-")).resolve()
    world = World(home, settings)
    try:
        faults = KINDS[kind](world, tally)
    except Stuck as stuck:
        faults = [f"stuck: {stuck}"]
    tally.update(event["name"] for event in world.events("did"))

    for fault in faults:
        say(f"FAULT in round {seed}: {fault}")
    if faults:
        say(f"see {home}; to repeat it: --seed {seed} --seconds 0 --kind {kind}")
    else:
        shutil.rmtree(home)
    return not faults


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--seconds", type=int, default=1200, help="no round begins after that time")
    parser.add_argument("--rounds", type=int, default=1, help="so many begin in any case")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000), help="of the first round")
    parser.add_argument("--keep-going", action="store_true", help="also after a round with a fault")
    parser.add_argument("--kind", choices=KINDS, help="of the rounds; default: one of each for a seed")
    parser.add_argument("--reuse-trees", action="store_true", help="with the rule of that name")
    parser.add_argument("--sandbox", action="store_true", help="with the rule --confine")
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    say(f"landing, {args.seconds} s, seed {args.seed}")

    tally: Counter[str] = Counter()
    failed: list[int] = []
    with tempfile.TemporaryDirectory(prefix="strata-landing-") as programs:
        # A copy of the programs, so that a build does not disturb the run.
        program = Path(shutil.copy(args.strata, Path(programs, "strata")))
        server = server_of(args.strata)
        if server is not None:
            shutil.copy(server, programs)
        else:
            say("SKIP: no agent uses a server, because strata-serve was not built")

        end, seed = time.monotonic() + args.seconds, args.seed
        while (seed < args.seed + args.rounds or time.monotonic() < end) and (args.keep_going or not failed):
            kinds = [args.kind] if args.kind else KINDS
            settings = replace(settings_of(program, seed), reuse_trees=args.reuse_trees, sandbox=args.sandbox)
            if not all(play_round(settings, kind, tally) for kind in kinds):
                failed.append(seed)
            seed += 1

    say(f"{seed - args.seed} rounds: " + ", ".join(f"{name} {count}" for name, count in sorted(tally.items())))
    if failed:
        sys.exit(f"soak: failed with the seeds {', '.join(map(str, failed))}")
    if tally["tasks done"] == 0:
        sys.exit("soak: no task became done, so the promises were not put to the test")
    say("all four promises held")


if __name__ == "__main__":
    main()
