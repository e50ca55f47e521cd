"""Scripted agents on three machines. The study and the demo call their steps one at a time."""
import json
import multiprocessing
import os
import signal
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Generic, TypeVar

from replica_arms import NOTES, Files, Unavailable
from replica_tally import Event

NAMES = ("laptop", "desk", "pi")
TASK_STEPS = 4
# All callers of a key must give the same command, so an agent's fate is in its environment.
EFFECT = """[ "$KILLED" = before ] || echo "$1" >>"$2"
[ -z "$KILLED" ] || kill -s KILL -- "-$AGENT_GROUP" $$"""

Arm = TypeVar("Arm", bound=Files, covariant=True)


@dataclass
class Attempt:
    machine: Files
    task: str
    agent: str
    steps_done: int


class Fleet(Generic[Arm]):
    def __init__(self, arm: type[Arm], site: Path, tasks: Sequence[str] = ()) -> None:
        self.machines = [arm(site, name) for name in NAMES]
        self.journal = site / "journal"
        self.outside = site / "outside"
        self.journal.touch()
        self.outside.touch()
        self.messages_read: set[tuple[str, str]] = set()

        first, *others = self.machines
        first.create(list(tasks))
        for machine in others:
            machine.join()

    def record(self, kind: str, subject: str) -> None:
        with self.journal.open("a") as file:
            print(json.dumps(Event(kind, subject, time.monotonic())), file=file)

    def take_observations(self) -> tuple[list[Event], list[str]]:
        """The events and the effects since the last call."""
        events = [Event(*json.loads(line)) for line in self.journal.read_text().splitlines()]
        effects = self.outside.read_text().split()
        self.journal.write_text("")
        self.outside.write_text("")
        return events, effects

    def sync_all(self) -> None:
        for machine in self.machines + self.machines[:-1]:
            machine.reconnect()
            machine.sync()

    def add_note(self, machine: Files, text_read: str, line: str) -> None:
        machine.add_note(text_read, line)
        self.record("wrote", line)

    def read_final_notes(self) -> None:
        for machine in self.machines:
            self.record("final notes", machine.read(NOTES))

    def write_result(self, machine: Files, name: str) -> None:
        machine.write(f"memory/{name}.md", f"{name} by {machine.name}\n")

    def pass_on(self, machine: Files, name: str, recipient: Files) -> bool:
        """An agent names only a result that it has read itself."""
        has_arrived = bool(machine.read(f"memory/{name}.md"))
        if has_arrived:
            machine.send(recipient.name, name)
        return has_arrived

    def follow_messages(self, machine: Files) -> None:
        for name in machine.inbox():
            if (machine.name, name) not in self.messages_read:
                self.messages_read.add((machine.name, name))
                self.record("found" if machine.read(f"memory/{name}.md") else "missed", name)

    def claim(self, machine: Files, task: str, agent: str) -> Attempt:
        try:
            steps_done = machine.claim(task, agent)
        except Unavailable:
            self.record("refused", task)
            raise
        self.record("served", task)
        self.record("began", task)
        return Attempt(machine, task, agent, steps_done)

    def work(self, attempt: Attempt, until_step: int) -> None:
        for step in range(attempt.steps_done, until_step):
            self.record("did", f"{attempt.task}/{step + 1}")
        attempt.steps_done = until_step

        if until_step < TASK_STEPS:
            attempt.machine.checkpoint(attempt.task, attempt.agent, until_step)
        else:
            attempt.machine.finish(attempt.task, attempt.agent)
            self.record("finished", attempt.task)

    def work_and_die(self, attempt: Attempt, until_step: int) -> None:
        def live() -> None:
            self.work(attempt, until_step)
            os.kill(os.getpid(), signal.SIGKILL)

        in_own_process(live)

    def send(self, machine: Files, key: str) -> bool:
        """Returns whether the request was served: the effect ran now, or another agent had taken it on."""
        self.record("wanted", key)
        try:
            machine.once(key, ["sh", "-c", EFFECT, "send", key, str(self.outside)])
        except Unavailable:
            self.record("refused", key)
            return False
        self.record("served", key)
        return True

    def send_and_die(self, machine: Files, key: str, when: str) -> None:
        """If the command starts, it is killed with its agent, "before" or "after" the effect."""
        def live() -> None:
            os.setpgid(0, 0)
            machine.env.update(KILLED=when, AGENT_GROUP=str(os.getpid()))
            self.send(machine, key)

        in_own_process(live)


def in_own_process(live: Callable[[], None]) -> None:
    process = multiprocessing.get_context("fork").Process(target=live)
    process.start()
    process.join()
    assert process.exitcode in (0, -signal.SIGKILL), "an agent crashed"
