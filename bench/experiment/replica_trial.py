"""One seeded schedule on three machines. No random choice depends on an answer, so all arms meet the same faults.

A story is a generator that yields at the end of each round.
"""
import random
import tempfile
from collections.abc import Generator, Iterator
from contextlib import suppress
from pathlib import Path

from replica_arms import NOTES, Files, Unavailable
from replica_fleet import TASK_STEPS, Attempt, Fleet
from replica_tally import tally

ROUNDS = 25
TAIL_ROUNDS = 5  # no story begins in the last rounds, so that most end under the same faults
SYNC_CHANCE = 1 / 2
PARTIAL_CHANCE = 1 / 2
NOTE_CHANCE = 1 / 2
KILLS = ("before", "after") + ("",) * 8
LEASE_ROUNDS = 3
ROUNDS_PER_KEY = 2
ROUNDS_PER_TASK = 4
WORDS = """api backup branch build cache cart certificate client cron database deploy disk docs export flag image index invoice
           login mail metric migration order port price proxy queue release report schema search server test timeout""".split()


class Trial:
    def __init__(self, arm: type[Files], site: Path, seed: int, rounds: int) -> None:
        self.tasks = {now: f"task-{now}" for now in range(0, rounds - TAIL_ROUNDS, ROUNDS_PER_TASK)}
        self.fleet = Fleet(arm, site, list(self.tasks.values()))
        self.chance = random.Random(seed)
        self.rounds = rounds
        self.alive = self.fleet.machines
        self.stories: list[Iterator[None]] = []

    def shuffled(self) -> list[Files]:
        return self.chance.sample(self.fleet.machines, k=len(self.fleet.machines))

    def outage(self) -> range:
        length = self.rounds // 5
        first = self.chance.randint(0, self.rounds - length)
        return range(first, first + length)

    def hand_off(self, name: str, author: Files, reviewer: Files, reader: Files) -> Iterator[None]:
        while author not in self.alive:
            yield
        self.fleet.write_result(author, name)
        while reviewer not in self.alive or not self.fleet.pass_on(reviewer, name, reader):
            yield

    def claim(self, task: str, agent: str, machines: list[Files]) -> Generator[None, None, Attempt]:
        while True:
            for machine in machines:
                if machine in self.alive:
                    with suppress(Unavailable):
                        return self.fleet.claim(machine, task, agent)
            yield

    def interrupted_task(self, task: str, workers: list[Files], successors: list[Files]) -> Iterator[None]:
        attempt = yield from self.claim(task, f"{task}-first", workers)
        self.fleet.work(attempt, 1)
        yield
        if attempt.machine in self.alive:
            self.fleet.work_and_die(attempt, TASK_STEPS - 1)
        for _ in range(LEASE_ROUNDS):
            yield
        attempt = yield from self.claim(task, f"{task}-second", successors)
        self.fleet.work(attempt, TASK_STEPS)

    def due_effect(self, key: str, machines: list[Files], killed: str) -> Iterator[None]:
        """Each machine asks, a round apart. If none was served, they go on."""
        if killed and machines[0] in self.alive:
            self.fleet.send_and_die(machines[0], key, killed)
            yield
        served = False
        while not served:
            for machine in machines:
                if machine in self.alive:
                    served |= self.fleet.send(machine, key)
                yield

    def begin_stories(self, now: int) -> None:
        self.stories.append(self.hand_off(f"result-{now}", *self.shuffled()))
        if now % ROUNDS_PER_KEY == 0:
            self.stories.append(self.due_effect(f"invoice-{now}", self.shuffled(), self.chance.choice(KILLS)))
        if now in self.tasks:
            self.stories.append(self.interrupted_task(self.tasks[now], self.shuffled(), self.shuffled()))

    def advance_stories(self) -> None:
        self.stories = [story for story in self.stories if next(story, "ended") is None]

    def take_turn(self, machine: Files) -> None:
        """Sync runs in the background, so it can fall between an agent's read and its save."""
        text_read = machine.read(NOTES)
        if self.chance.random() < SYNC_CHANCE:
            other = self.chance.choice([other.name for other in self.fleet.machines if other is not machine])
            machine.sync(without=other if self.chance.random() < PARTIAL_CHANCE else "")
            self.fleet.follow_messages(machine)
        if self.chance.random() < NOTE_CHANCE:
            self.fleet.add_note(machine, text_read, "- " + " ".join(self.chance.sample(WORDS, k=6)))

    def play(self) -> None:
        machines = self.fleet.machines
        partitions = {machine: self.outage() for machine in machines}
        coordinator_dead = self.outage()
        for now in range(self.rounds):
            self.alive = machines[1:] if now in coordinator_dead else machines
            for machine in machines:
                if now in partitions[machine] or machine not in self.alive:
                    machine.disconnect()
                else:
                    machine.reconnect()

            if now < self.rounds - TAIL_ROUNDS:
                self.begin_stories(now)
            self.advance_stories()
            for machine in self.shuffled():
                if machine in self.alive:
                    self.take_turn(machine)

    def settle(self) -> None:
        """All faults end, and the open stories finish. Messages are no longer followed, as none could be stale."""
        self.alive = self.fleet.machines
        for _ in range(ROUNDS):
            self.fleet.sync_all()
            if not self.stories:
                break
            self.advance_stories()
        assert not self.stories, "requests are refused although all faults have ended"
        self.fleet.read_final_notes()


def run(arm: type[Files], seed: int, rounds: int = ROUNDS) -> dict[str, int]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as site:
        trial = Trial(arm, Path(site), seed, rounds)
        trial.play()
        trial.settle()
        return tally(*trial.fleet.take_observations())
