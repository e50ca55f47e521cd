#!/usr/bin/env python3
"""The second part of `make demo`: five fixed schedules for the study's agents and checker.

    five_failures.py STRATA DIRECTORY       writes nothing outside the directory; exits with 1 if Strata fails a scene
"""
import os
import sys
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from replica_arms import NOTES, Files, Layer3OnRemote
from replica_fleet import TASK_STEPS, Fleet
from replica_tally import tally

TASK = "migration"
FAILURES = ("lost", "redone", "unfinished", "duplicated", "never run", "stale", "refused")


class Strata(Layer3OnRemote):
    once_wait = "60s"  # no scene leaves a key running, and a slow machine should not fail one


def concurrent_write(fleet: Fleet[Files]) -> None:
    lines = ("- The API listens on port 8080.", "- Deploy only from main.", "- Backups are in /srv.")
    for machine, line in zip(fleet.machines, lines):
        fleet.add_note(machine, machine.read(NOTES), line)
    fleet.sync_all()
    fleet.read_final_notes()


def death_mid_task(fleet: Fleet[Files]) -> None:
    laptop, desk, _ = fleet.machines
    fleet.work_and_die(fleet.claim(laptop, TASK, "ann"), TASK_STEPS - 1)
    desk.sync()
    fleet.work(fleet.claim(desk, TASK, "bob"), TASK_STEPS)


def duplicate_execution(fleet: Fleet[Files]) -> None:
    laptop, desk, _ = fleet.machines
    fleet.send_and_die(laptop, "invoice-7", "after")
    fleet.send(laptop, "invoice-7")
    fleet.send(desk, "invoice-7")


def stale_read(fleet: Fleet[Files]) -> None:
    laptop, desk, pi = fleet.machines
    fleet.write_result(laptop, "schema")
    laptop.sync()
    desk.sync()
    fleet.pass_on(desk, "schema", pi)
    desk.sync()

    pi.sync(without=laptop.name)
    fleet.follow_messages(pi)
    pi.sync()
    fleet.follow_messages(pi)


def coordinator_down(fleet: Fleet[Files]) -> None:
    laptop, *others = fleet.machines
    fleet.send(laptop, "invoice-8")
    laptop.disconnect()
    for machine in others:
        fleet.send(machine, "invoice-8")
        fleet.send(machine, "invoice-9")
    laptop.reconnect()  # or its background process might keep retrying after the demo


class Scene(NamedTuple):
    title: str
    play: Callable[[Fleet[Files]], None]
    story: str
    result: str
    mechanism: str


SCENES = (
    Scene("Concurrent file write", concurrent_write,
          "Each machine adds a line to notes.md, and then they sync.",
          "{lost} of {lines} lines lost",
          "layer 1: the file is a CRDT of lines"),
    Scene("Agent dies mid-task", death_mid_task,
          "An agent saves its progress, and gets kill -9 before laptop's next sync. desk takes over.",
          "{redone} of {steps} steps redone",
          "layer 3: the claim comes with the last checkpoint"),
    Scene("Duplicate execution", duplicate_execution,
          "An agent gets kill -9 just after sending an invoice. It restarts and retries, and so does desk.",
          "{effects} sent for {keys} due",
          "layer 3: the key is in doubt, and waits for you"),
    Scene("Stale dependent read", stale_read,
          "desk tells pi to read laptop's new schema. A partial sync brings pi only desk's changes.",
          "{stale} of {reads} reads stale",
          "layer 2: no message arrives before its cause"),
    Scene("Coordinator down", coordinator_down,
          "laptop, which created the workspace, sends an invoice and goes offline. The others try it, and the next.",
          "{refused} of {requests} requests refused, {effects} sent for {keys} due",
          "layer 3: the Git remote orders the ledger"),
)


def observe(scene: Scene, fleet: Fleet[Files]) -> dict[str, int]:
    scene.play(fleet)
    return tally(*fleet.take_observations())


def main(program: Path, site: Path) -> int:
    os.environ["STRATA"] = str(program)
    print("Five failures on three machines (laptop, desk and pi, each a directory here).")
    print("Each is played twice: on plain files, where a sync keeps the newer file, and on Strata with a Git remote.", flush=True)
    plain = Fleet(Files, site / "files")
    strata = Fleet(Strata, site / "strata", [TASK])

    exit_code = 0
    for number, scene in enumerate(SCENES, 1):
        print(f"\n{number}. {scene.title}\n   {scene.story}")
        print(f"   plain files  {scene.result.format_map(observe(scene, plain))}", flush=True)

        counts = observe(scene, strata)
        failures = [name for name in FAILURES if counts[name]]
        comment = scene.mechanism
        if failures:
            comment = "FAILED: " + ", ".join(failures)
            exit_code = 1
        print(f"   Strata       {scene.result.format_map(counts)} ({comment})", flush=True)
    return exit_code


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()))
