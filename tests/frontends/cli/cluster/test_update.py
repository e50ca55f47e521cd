#!/usr/bin/env python3
"""A cluster of the real 0.12.0 is upgraded one machine at a time, and then its format number rises."""

import itertools
import os
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from clusters import (PATIENT, await_fact, await_members, boot, done, holders, join, lock, run, start, status, take)
from machines import Machine, Site, wait_for

ROUNDS_PER_STEP = int(os.environ.get("STRATA_UPDATE_ROUNDS", 2))


def build_old_release() -> Path:
    """The directory of its two programs. The tests inherit it from the first process."""
    if "STRATA_OLD" not in os.environ:
        script = Path(__file__).resolve().parents[3] / "compat/build-old.sh"
        place = Path(sys.argv[1]).resolve().with_name("old")
        built = subprocess.run([script, place], stdout=subprocess.PIPE, text=True)
        if built.returncode != 0:
            sys.exit(built.returncode)
        os.environ["STRATA_OLD"] = built.stdout.strip()
    return Path(os.environ["STRATA_OLD"]).parent


def install(machine: Machine, source: Path) -> None:
    place = machine.site.home / f"bin-{machine.name}"
    place.mkdir(exist_ok=True)
    for name in ("strata", "strata-serve"):
        # Another thread's child could inherit a file that this process writes, and the program would then not start.
        subprocess.run(["cp", source / name, place / "new"], check=True)
        (place / "new").rename(place / name)
    machine.program = str(place / "strata")


def old_cluster(site: Site, *names: str) -> list[Machine]:
    first, *others = all_of_them = [site.add(name) for name in names]
    for machine in all_of_them:
        install(machine, OLD)
    start(first)
    for machine in others:
        join(machine, first, *(["--guest"] if machine.name == "laptop" else []))
    return all_of_them


def update(machine: Machine) -> None:
    """As a package manager does it. The service restarts by itself."""
    old = status(machine)["service"]["cluster_pid"]
    install(machine, machine.site.home / "bin")
    wait_for("a new service", lambda: status(machine)["service"]["cluster_pid"] not in (None, old))
    wait_for("its return", lambda: bool(status(machine)["available"]))


def format_of(machine: Machine) -> int:
    return int(machine.ask("status")["format"])


def laggards(machine: Machine) -> set[str]:
    items = [item for item in machine.ask("pending")["cases"] if item["subject"] == "format"]
    return {one["name"] for item in items for one in item["evidence"]["behind"]}


def notes(machine: Machine) -> list[str]:
    machine.ask("status")
    return sorted(done(machine.run("cat", "notes.md")).splitlines())


def add_note(machine: Machine, line: str) -> None:
    done(machine.run("sh", "-c", 'echo "$0" >>notes.md', line))


class Load:
    """An agent on each machine. It remembers what Strata has acknowledged."""

    def __init__(self, site: Site, machines: list[Machine]) -> None:
        self.machines = machines
        self.effects = site.home / "effects"
        self.facts: list[str] = []
        self.results: list[str] = []
        self.added: set[str] = set()
        self.finished: list[str] = []
        self.rounds = {machine.name: 0 for machine in machines}  # those with a result
        self.stopping = threading.Event()

    def once(self, machine: Machine, key: str) -> bool:
        effect = ("sh", "-c", 'echo "$0" >>"$1"; echo "result of $0"', key, str(self.effects))
        answer = machine.strata("once", "--key", key, *PATIENT, "--", *effect)
        assert answer.status != 0 or answer.out == f"result of {key}\n", answer
        return answer.status == 0

    def work_on_a_task(self, machine: Machine, title: str) -> None:
        agent = ("--agent", machine.name, "--quiet")
        done(machine.strata(*agent, "add", title))
        self.added.add(title)
        taken = machine.strata(*agent, "next")
        task = taken.out.strip()
        if taken.status == 0 and task and machine.strata(*agent, "done", task, *PATIENT).status == 0:
            self.finished.append(machine.ask("show", task)["title"])

    def work(self, machine: Machine) -> None:
        for number in itertools.count():
            key = f"{machine.name}-{number}"
            machine.ask("fact", "set", key, "is", "kept")
            self.facts.append(key)
            self.work_on_a_task(machine, key)
            if self.once(machine, key):
                self.results.append(key)
                self.rounds[machine.name] += 1
            if self.stopping.wait(0.3):
                return

    @contextmanager
    def running(self) -> Iterator[None]:
        with ThreadPoolExecutor(len(self.machines)) as pool:
            self.agents = [pool.submit(self.work, machine) for machine in self.machines]
            try:
                yield
            finally:
                self.stopping.set()
        for agent in self.agents:
            agent.result()

    def await_progress(self) -> None:
        before = dict(self.rounds)

        def has_progressed() -> bool:
            for agent in self.agents:
                assert not agent.done(), agent.result()
            return all(self.rounds[name] >= before[name] + ROUNDS_PER_STEP for name in before)

        wait_for("work on every machine", has_progressed)

    def check(self, checker: Machine) -> None:
        """`checker` did none of the work."""
        for key in self.facts:
            await_fact(checker, key, "kept")
        for key in self.results:
            assert self.once(checker, key)
        ran = self.effects.read_text().split()
        assert len(ran) == len(set(ran)) and set(self.results) <= set(ran), ran

        def states() -> dict[str, str]:
            return {task["title"]: task["state"] for task in checker.ask("list", "--all", "--limit", "100000")}

        assert self.finished and len(self.finished) == len(set(self.finished)), self.finished
        wait_for("all tasks", lambda: self.added <= states().keys())
        wait_for("all that were done", lambda: all(states()[task] == "done" for task in self.finished))
        print(f"# kept: {len(self.facts)} facts, {len(self.results)} results, {len(self.finished)} finished tasks")


def update_under_load(site: Site) -> None:
    a, b, c, laptop = old_cluster(site, "a", "b", "c", "laptop")
    await_members(a, b, c)
    token = take(b, "from 0.12.0")
    load = Load(site, [a, b, laptop])
    with load.running():
        load.await_progress()
        for machine in (b, a, laptop):
            update(machine)
            await_members(a, b, c)
            load.await_progress()
        wait_for("one machine that is behind", lambda: laggards(b) == {"c"})
        assert all(format_of(machine) == 5 for machine in (a, b, laptop))

        # The power fails in the middle of the last upgrade.
        install(c, site.home / "bin")
        c.power_off()
        boot(c)
        await_members(a, b, c)
        load.await_progress()

    wait_for("the raise", lambda: all(format_of(machine) == 6 for machine in (a, b, c, laptop)))
    load.check(c)
    assert holders(c)["from 0.12.0"] == "b" and take(c, "later") > token


def a_machine_is_off_until_after_the_raise(site: Site) -> None:
    box, laptop = old_cluster(site, "box", "laptop")
    add_note(box, "first")
    box.ask("track", "notes.md")
    wait_for("the file", lambda: laptop.strata("track", "notes.md").status == 0 and notes(laptop) == ["first"])
    laptop.power_off()

    update(box)
    assert laggards(box) == {"laptop"}
    done(box.at_terminal("format", "raise"))
    add_note(box, "after the raise")
    take(box, "before the return")

    boot(laptop)
    add_note(laptop, "while behind")
    wait_for("the request to upgrade", lambda: "newer Strata" in lock(laptop, "too old").err)
    assert "too old" not in holders(box)

    update(laptop)
    expected = ["after the raise", "first", "while behind"]
    wait_for("all edits", lambda: notes(box) == expected and notes(laptop) == expected)
    take(laptop, "upgraded")


OLD = build_old_release()
run(update_under_load, a_machine_is_off_until_after_the_raise)
