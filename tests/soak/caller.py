"""Calls Strata as one agent. Some calls are killed or stopped, have a wrong clock, or do not wait."""

import random
import re
import signal
import time
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Collection, Mapping

from journal import Outcome, Write
from process import FAILED, TIMEOUT, UNAVAILABLE, UNKNOWN, Answer
from world import Copy, World

NEEDS_DECIDER = "once spend budget op next claim done release lock fence".split()
WAIT_S = 10  # how long a command waits for another process
TOO_SLOW = (TIMEOUT, UNAVAILABLE, UNKNOWN)  # a lock that stays taken is "unavailable"
CHORES = ("sync", "archive", "backup", "redact")  # they work on the whole state, under its locks
LOCK_WAS_TAKEN = re.compile(r"lock is held by process|lock of .* timed out|has been running in this clone|another process")
CLOCK_NEWS_S = 60  # how long the machines of a cluster remember each other's clocks
SHIFTS_S = (3600, 40 * 86400, 3650 * 86400)
CHANCES = {"kill": 0.1, "clock ahead": 0.02, "clock behind": 0.02, "no patience": 0.03}
CHANCES |= {"stop": 0.01, "": 0.82}


@dataclass
class Call:
    answer: Answer
    outcome: Outcome
    dates: tuple[float, float] | None  # None: its clock was wrong

    @property
    def ok(self) -> bool:
        return self.outcome is Outcome.KEPT


def was_held_up(world: World, copy: Copy, verb: str, status: int, answer: Answer) -> bool:
    """Whether the command gave up its wait because a chore was in its way. Slowness alone is no excuse."""
    if status not in TOO_SLOW or answer.ended - answer.began < WAIT_S:
        return False
    if verb in NEEDS_DECIDER and world.redaction_held_ledger(answer.began, answer.ended):
        return True

    chore_s = copy.chores.longest_within(answer.began, answer.ended, own=verb in CHORES)
    return status != UNKNOWN and chore_s >= WAIT_S / 2 and LOCK_WAS_TAKEN.search(answer.err) is not None


def is_explained(world: World, copy: Copy, verb: str, status: int, answer: Answer) -> bool:
    """Whether a trouble or a chore accounts for this refusal."""
    if was_held_up(world, copy, verb, status, answer):
        world.journal.count("held up")
        return True
    if copy.full.since(answer.began):
        if "no_space" in answer.err or "No space left" in answer.err:
            world.journal.count("full disk")
        if status in (UNAVAILABLE, UNKNOWN) or (verb == "sync" and status == FAILED):
            return True
    if verb == "sync" and world.refusing.since(answer.began) and "declined" in answer.err:
        world.journal.count("refused push")
        return True
    if verb in (*NEEDS_DECIDER, "redact") and world.undecided.since(answer.began):
        return status in world.undecided_statuses
    return verb in NEEDS_DECIDER and status == UNAVAILABLE and not world.decides(copy)


def judge(world: World, copy: Copy, verb: str, answer: Answer, usual: Collection[int]) -> Outcome:
    """What the exit status promises. A refusal that is neither `usual` nor explained is a fault."""
    status = answer.status - 110 if answer.status > 110 else answer.status
    if status == 0:
        return Outcome.KEPT
    if answer.killed or (status == -signal.SIGKILL and copy.off.since(answer.began)):
        world.journal.count("killed sync" if verb == "sync" else "kill")
    elif status < 0:
        world.journal.fault("crash", f"{verb} on {copy.name}: signal {-status} {answer.err}")
    elif not is_explained(world, copy, verb, status, answer) and status not in usual:
        world.journal.fault(f"{verb} refused with exit {status}", f"{copy.name}: {answer.err}")
    return Outcome.UNKNOWN if status < 0 or status in (FAILED, UNKNOWN) else Outcome.NOTHING


class Caller:
    def __init__(self, world: World, copy: Copy, tree: Path, name: str, seed: float) -> None:
        self.world = world
        self.copy = copy
        self.tree = tree
        self.name = name
        self.random = random.Random(seed)
        self._took_s: dict[str, float] = {}

    def call(self, *args: str, usual: Collection[int] = (), env: Mapping[str, str] = {}) -> Call:
        """The thread has passed the copy's gate."""
        world, verb = self.world, args[0]
        command = [world.strata, "--json", "--agent", self.name]
        extra = {**env, **self.copy.disk.env}
        kill_after_s = stop_after_s = None
        moment_s = self.random.uniform(0.01, 1) * self._took_s.get(verb, 0.01)
        mishap = self.random.choices(list(CHANCES), list(CHANCES.values()))[0]
        # Syncs are few and have many steps, so more of them are killed.
        if mishap == "kill" or (not mishap and verb == "sync" and self.random.random() < 0.2):
            kill_after_s = moment_s
        elif mishap == "stop":
            stop_after_s = moment_s
        elif mishap.startswith("clock"):
            sign = 1 if mishap == "clock ahead" else -1
            extra["SOAK_CLOCK_S"] = str(sign * self.random.choice(SHIFTS_S))
        elif mishap == "no patience" and verb != "sync":
            command += ["--wait", "1ms"]
            usual = (*usual, *TOO_SLOW)
        if "SOAK_CLOCK_S" in extra or "SOAK_DISK" in extra:
            extra["LD_PRELOAD"] = str(world.preload)
        command += args
        date = time.time()
        with ExitStack() as spans:
            if verb in CHORES:
                spans.enter_context(self.copy.chores.running())
            if verb == "redact":
                spans.enter_context(world.redactions.running())
            answer = world.run(
                self.tree, *command, env=extra, kill_after_s=kill_after_s, stop_after_s=stop_after_s
            )
        if answer.status == 0:
            self._took_s[verb] = answer.ended - answer.began
            if mishap.startswith("clock"):
                world.journal.count(mishap)
        misdated = mishap.startswith("clock") or self.copy.misdated.since(answer.began)
        # If a machine has heard of only two clocks, it cannot tell which is wrong.
        disputed = any(copy.misdated.since(answer.began - CLOCK_NEWS_S) for copy in world.copies)
        if (misdated or disputed) and "this machine's clock differs" in answer.err:
            usual = (*usual, UNAVAILABLE)
        dates = None if misdated else (date, time.time())
        return Call(answer, judge(world, self.copy, verb, answer, usual), dates)

    def note(
        self, number: int, kind: str, call: Call, subject: str, saw: Collection[int] = ()
    ) -> None:
        write = Write(number, kind, self.copy.name, call.outcome, call.answer.ended)
        write.dates, write.subject, write.saw = call.dates, subject, tuple(saw)
        self.world.journal.add(write)
