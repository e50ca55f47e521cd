#!/usr/bin/env python3
"""Three replicas write and sync at random, with outages and refused pushes. No answer may claim more than is so.

Each write has a unique mark. After every step, the test notes which marks the replica and the remote hold. So it
can check an answer against the replicas as they were at the time that the answer names. The marks in files
are read from the disk, and some moves put a file on hold: "up to date" must then mean the same texts too.

    STRATA_SEEDS="7 8 9" STRATA_STEPS=300 tests/api/replicas/test_agreement.py
"""
import json
import os
import random
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from datetime import datetime
from pathlib import Path
from typing import Any, TypeVar

STRATA = os.path.abspath(os.environ["STRATA"])
NAMES = ("a", "b", "c")
MARK = re.compile(r"mark-[abc]-\d+")
MARKERS = "<<<<<<< ours\n=======\n>>>>>>> theirs\n"
Value = TypeVar("Value")


def as_of(history: list[tuple[float, Value]], stamp: str | None) -> Value:
    moment = datetime.fromisoformat(stamp.replace("Z", "+00:00")).timestamp() if stamp else time.time()
    return [value for since, value in history if since <= moment][-1]


class World:
    def __init__(self, top: Path, seed: int, has_ledger: bool) -> None:
        self.top, self.has_ledger = top, has_ledger
        self.random = random.Random(seed)
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(top), "GIT_CONFIG_NOSYSTEM": "1"}
        self.hub = top / "hub"
        self.count = 0
        self.checked: Counter[str] = Counter()
        # For each replica and for the hub: when a step began, and the marks after it.
        self.past: dict[str, list[tuple[float, set[str]]]] = {name: [(0, set())] for name in (*NAMES, "hub")}
        # For each replica: when a step began, and its files that had conflict markers after it.
        self.held: dict[str, list[tuple[float, set[str]]]] = {name: [(0, set())] for name in NAMES}
        # When a step ended, and how many entries the ledger on the remote had then, at least.
        self.entries = [(0.0, 0)]

    def run(self, directory: Path, *words: str) -> str:
        done = subprocess.run(words, cwd=directory, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, encoding="utf-8", errors="replace", check=False)
        return done.stdout

    def strata(self, name: str, *words: str) -> str:
        return self.run(self.top / name, STRATA, *words)

    def data(self, name: str, *words: str) -> Any:
        return json.loads(self.strata(name, *words, "--json"))["data"]

    def begin(self) -> None:
        (self.top / ".gitconfig").write_text("[user]\nname = t\nemail = t@example.org\n[maintenance]\nauto = false\n")
        self.run(self.top, "git", "init", "-q", "--bare", "--template=", "hub")
        (self.hub / "hooks").mkdir()
        for name in NAMES:
            self.run(self.top, "git", "clone", "-q", "--template=", "hub", name)
            self.strata(name, "init", "--name", name)
            # A lock that cannot be opened keeps the background process away, so the seed decides everything.
            (self.top / name / ".git/strata/strong/git/background.lock").mkdir(parents=True)
            (self.top / name / "notes").mkdir()
            (self.top / name / "notes" / f"{name}.md").write_text(f"# {name}\n")
            self.strata(name, "track", "notes/")
            self.strata(name, "fact", "set", "joined", name, "yes")
            self.strata(name, "sync", "origin", "--yes")
            if self.has_ledger and name == "a":
                self.run(self.top / name, "script", "-qec", f"'{STRATA}' coordinator move --to-remote origin --yes", "/dev/null")
        for name in NAMES:
            self.strata(name, "sync")
        assert all(("ledger     on origin" in self.strata(name, "status")) == self.has_ledger for name in NAMES)

    # --- what is so ---

    def files(self, name: str) -> dict[str, str]:
        return {f"notes/{path.name}": path.read_text() for path in (self.top / name / "notes").glob("*.md")}

    def observe(self, name: str, began: float) -> None:
        text = self.strata(name, "fact", "list", "marks") + self.strata(name, "list", "--limit", "0")
        files = self.files(name)
        self.past[name].append((began, set(MARK.findall(text + "".join(files.values())))))
        self.held[name].append((began, {path for path, content in files.items() if MARKERS in content}))
        objects = self.run(self.hub, "git", "cat-file", "--batch-all-objects", "--batch")
        self.past["hub"].append((began, set(MARK.findall(objects))))

    def marks(self, name: str, stamp: str | None = None) -> set[str]:
        return as_of(self.past[name], stamp)

    # --- what is said ---

    def check_states(self, name: str) -> bool:
        """Returns whether all replicas are said to be up to date."""
        status = self.data(name, "status", "--stats")
        states, entries = status["replica_states"], status["stats"]["operations"]["strong"]
        if self.has_ledger:
            self.entries.append((time.time(), max(entries, self.entries[-1][1])))
        assert sorted(state["name"] for state in states) == list(NAMES), states
        here = self.marks(name)
        for state in states:
            self.checked[state["state"]] += 1
            if state["state"] != "up_to_date":
                continue
            assert not as_of(self.held[state["name"]], None if state["self"] else state["as_of"]), (name, state)
            if state["self"]:
                assert as_of(self.entries, state["as_of"]) <= entries, (state, self.entries)
                own = {mark for mark in here if mark.startswith(f"mark-{name}")}
                assert own <= self.marks("hub"), (state, own - self.marks("hub"))
                assert self.marks("hub", state["as_of"]) <= here, (state, self.marks("hub", state["as_of"]) - here)
            else:
                assert here <= self.marks(state["name"], state["as_of"]), (name, state)
        return all(state["state"] == "up_to_date" for state in states)

    def check_verdict(self, name: str, command: str, approval: str) -> bool:
        began = time.time()
        approves = approval in self.strata(name, command)
        self.observe(name, began)
        assert self.check_states(name) or not approves, f"{command} on {name} says: {approval}"
        return approves

    def sync(self, name: str) -> None:
        began, before = time.time(), self.marks(name)
        said, _, details = self.strata(name, "sync").partition("\n")
        self.observe(name, began)
        received = re.search("received files: (.*)", details)
        for path in received[1].split(", ") if received else ():
            assert MARKERS not in self.files(name)[path], details
        if self.marks(name) - before and said:
            assert not re.search("received 0|nothing new", said), said
        if said:
            stated = re.search(r"(\d+) pending", said)
            assert int(stated[1] if stated else 0) == self.data(name, "pending")["total"], said

    # --- steps ---

    def write(self, name: str) -> None:
        began = time.time()
        self.count += 1
        mark = f"mark-{name}-{self.count}"
        kind = self.random.choice(("fact", "task", "line", "conflict"))
        if kind == "task":
            self.strata(name, "add", mark)
        elif kind == "line":
            with (self.top / name / "notes" / f"{name}.md").open("a") as note:
                note.write(f"- {mark}\n")
        else:
            self.strata(name, "fact", "set", "marks", mark, "yes")
        if kind == "conflict":
            self.strata(name, "fact", "set", "api", "port", str(self.count))
        self.observe(name, began)

    def hold(self, name: str) -> None:
        """Conflict markers put another replica's file on hold."""
        began = time.time()
        path = self.top / name / "notes" / f"{self.random.choice([other for other in NAMES if other != name])}.md"
        if not self.held[name][-1][1]:
            path.write_text(path.read_text() + MARKERS)
        self.observe(name, began)
        self.checked["holds"] += 1

    def release(self, name: str) -> None:
        began = time.time()
        for path in self.held[name][-1][1]:
            self.strata(name, "track", path)
        self.observe(name, began)

    def operate(self, name: str) -> None:
        began = time.time()
        self.count += 1
        self.strata(name, "once", "--key", str(self.count), "--", "true")
        self.observe(name, began)

    def sync_in_outage(self, name: str) -> None:
        self.hub = self.hub.rename(self.top / "away")
        self.sync(name)
        self.hub = self.hub.rename(self.top / "hub")

    def sync_without_push(self, name: str) -> None:
        hook = self.hub / "hooks/pre-receive"
        hook.write_text("#!/bin/sh\nexit 1\n")
        hook.chmod(0o755)
        self.sync(name)
        hook.unlink()

    def step(self) -> None:
        name = self.random.choice(NAMES)
        weights = {self.write: 4, self.sync: 8, self.sync_in_outage: 1, self.sync_without_push: 1,
                   self.hold: 2, self.release: 6 if self.held[name][-1][1] else 0, self.operate: 2 if self.has_ledger else 0}
        self.random.choices(list(weights), list(weights.values()))[0](name)
        if self.random.random() < 0.3:
            self.check_verdict(name, *self.random.choice((("doctor", "in order"), ("health", "healthy"))))
        else:
            self.check_states(name)

    def end(self) -> None:
        """Without faults, all come to agree and say so, and then push nothing."""
        for name in NAMES:
            self.release(name)
        for name in NAMES * 3:
            self.sync(name)
        published = self.run(self.hub, "git", "for-each-ref")
        for name in NAMES:
            self.sync(name)
            assert self.marks(name) == self.marks("hub")
            assert self.files(name) == self.files("a")
            assert self.check_verdict(name, "doctor", "in order"), self.strata(name, "doctor")
        assert self.run(self.hub, "git", "for-each-ref") == published


def main() -> None:
    steps = int(os.environ.get("STRATA_STEPS", "30"))
    for seed in os.environ.get("STRATA_SEEDS", "1").split():
        for has_ledger in (False, True):
            print(f"seed {seed}, {'the Git ledger' if has_ledger else 'Git sync'}:", end=" ", flush=True)
            with tempfile.TemporaryDirectory() as top:
                world = World(Path(top).resolve(), int(seed), has_ledger)
                world.begin()
                for _ in range(steps):
                    world.step()
                world.end()
            print(dict(world.checked))
            if not {"up_to_date", "behind", "unsent", "holds"} <= set(world.checked):
                sys.exit("too few states have occurred: take more steps")


main()
