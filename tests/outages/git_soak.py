"""Three clones share a ledger on a Git remote, while mishaps befall them. See docs/internals/ledger-checks.md.

A round has each kind of mishap. After it, each clone must make progress, and the checkers judge the history,
the effects, the budgets, and the files that were changed under a lock.
"""

import argparse
import random
import sys
import threading
import time
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Callable, Iterator

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("soak", "histories")]

import checker
import checkers
import git_remotes
import person
from agent import LIMIT, Agent
from git_copies import CopyMishaps
from git_world import GitWorld, Mishaps
from journal import say
from locked_files import LockedFiles
from machines import Site
from process import Stuck
from recorder import Client, Recording

KINDS = ("lock", "claim", "operation")
WORK = ("once", "spend", "acquire lock", "acquire claim")
SHORT_S = 60  # a shorter run has brief rounds and outages
ROUNDS_PER_ARCHIVE = 3
SKIPPED = 77


class Spender(Agent):
    def work_in(self, recording: Recording) -> None:
        """Each round has its own keys, and a budget that covers three spends."""
        while not self.world.stop.wait(self.random.uniform(0, recording.pause_s)):
            n = next(self.world.journal.numbers)
            key = f"key-{n // 20 + self.random.randrange(3)}-{recording.board}"
            self.once(n, self.random.choice((key, f"{key}/{recording.board}")))


@contextmanager
def operator_present(world: GitWorld, pause_s: float) -> Iterator[None]:
    """A caller may wait for an operation of a clone whose processes were all killed. Only that clone's next command
    reports this before five minutes have passed. So the operator stays until all callers have ended."""
    leaves = threading.Event()

    def work() -> None:
        while not leaves.wait(pause_s):
            for copy in world.copies:
                person.settle_doubts(world, copy)
                if "--to-remote origin --force" in world.run(copy.root, world.strata, "pending").out:
                    raise Stuck(f"{copy.name} has stopped the ledger, although the remote has lost nothing")

    thread = threading.Thread(target=world.guarded, args=[work])
    thread.start()
    try:
        yield
    finally:
        leaves.set()
        thread.join()


def play_round(mishaps: Mishaps, recording: Recording, files: LockedFiles) -> None:
    world, seeds = mishaps.world, mishaps.random
    actors: list[Callable[[], None]] = []
    for copy in world.copies:
        spender = Spender(world, copy, copy.root, copy.agents[0], seeds.random())
        actors += [partial(spender.work_in, recording), Client(recording, copy, 0, seeds.random()).work]
        actors.append(partial(world.serve, copy, seeds.random()))
        actors.append(files.actor(copy, seeds.random()))

    world.at_rest(world.decider, "budget", "set", recording.board, str(LIMIT), "EUR")
    with world.undecided, operator_present(world, recording.pause_s), world.working(actors):
        for mishap in seeds.sample(mishaps.kinds, len(mishaps.kinds)):
            copy = seeds.choice(world.copies)
            world.trace(f"{mishap.__name__} on {copy.name}")
            mishap(copy)
            world.journal.count(mishap.__name__)
        files.await_handovers()


def check_progress(world: GitWorld, name: str) -> None:
    """Each clone gets an entry ordered. That also tells the others that its clock is right again."""
    for copy in world.copies:
        world.kill_strata(copy)  # a background process keeps the wrong clock of the command that started it
        world.set_clock(copy, 0)

    desk, box, pi = world.copies
    world.at_rest(desk, "claim", world.at_rest(desk, "add", name), "--term=1s")
    world.at_rest(box, "lock", "acquire", name, "--ttl=1s")
    world.at_rest(pi, "once", "--key", name, "--", "true")
    for copy in world.copies:
        world.at_rest(copy, "log", "verify")


def soak(world: GitWorld, seconds: int, seed: int, slowness: float, only: str | None) -> None:
    journal = world.journal
    mishaps = Mishaps(world, seed, brief=seconds < SHORT_S)
    world.make()
    mishaps.kinds += CopyMishaps(mishaps).kinds
    mishaps.kinds = [kind for kind in mishaps.kinds if only in (None, kind.__name__)]
    if not mishaps.kinds:
        raise Stuck(f"there is no mishap {only}")

    files = LockedFiles(world, lease_s=4 * slowness, pause_s=slowness)
    while True:
        recording = Recording(world, KINDS, pause_s=slowness, term_factor=slowness)
        world.guarded(partial(play_round, mishaps, recording, files))
        for name, why in checkers.objections(recording.events, world.home / "history.jsonl").items():
            if why:
                journal.fault(f"history rejected by {name}", why)
        checker.check_effects(world)
        check_progress(world, recording.board)
        checker.check_budgets(world)
        world.exchange()
        files.check()

        journal.count("round")
        took_s = time.monotonic() - world.began
        say(f"checked at {took_s:.0f} s: " + ", ".join(f"{what} {n}" for what, n in sorted(journal.tally.items())))
        if journal.faults or took_s > seconds:
            break

        # An archive drops the results that the callers of a round replay. So it comes between two rounds.
        if journal.tally["round"] % ROUNDS_PER_ARCHIVE == 1:
            world.as_operator(mishaps.random.choice(world.copies), "archive", "--older-than=1ms", "--drop", "--force")
            journal.count("archive")

    # On a crowded machine, all calls of one kind may fail in a brief round.
    if seconds >= SHORT_S:
        for what in WORK:
            if journal.tally[what] < journal.tally["round"]:
                journal.fault("too little progress under mishaps", what)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--gitea", action="store_true", help="instead of a bare repository")
    parser.add_argument("--ssh", action="store_true", help="reach the bare repository through a real sshd")
    parser.add_argument("--seconds", type=int, default=1200, help="0: one round")
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    parser.add_argument("--slowness", type=float, help="stretches pauses and leases; default: 2, with Gitea 15")
    parser.add_argument("--only", metavar="MISHAP", help="one kind, such as fork or host_move")
    args = parser.parse_args()
    if args.gitea and not git_remotes.GITEA:
        say("SKIP: it needs Gitea: set STRATA_GITEA to the program, which conda-forge has")
        sys.exit(SKIPPED)

    for line in (f"a Git ledger for {args.seconds} s, seed {args.seed}", *checkers.describe()):
        say(line)
    slowness = args.slowness or (15 if args.gitea else 2)
    bare = git_remotes.over_ssh if args.ssh else git_remotes.bare
    with Site(args.strata) as site, git_remotes.gitea() if args.gitea else bare(site.home) as remote:
        world = GitWorld(site, remote)
        try:
            world.guarded(partial(soak, world, args.seconds, args.seed, slowness, args.only))
        finally:
            world.end()
        if world.journal.faults:
            sys.exit(f"soak: failed with seed {args.seed}")
    say("never two holders, no effect twice, no budget overspent, no stale file under a lock")


if __name__ == "__main__":
    main()
