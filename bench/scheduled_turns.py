#!/usr/bin/env python3
"""What it costs two Gateways to take turns on a heartbeat, in a new workspace and after a year of runs."""
import json
import os
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

GIVEN = setting()
RUNS_IN_A_YEAR = 365 * 48
EARLIER_RUNS = GIVEN.size(RUNS_IN_A_YEAR, 5)
ROUNDS = GIVEN.size(200, 2)


def call(where: Path, *words: str) -> str:
    return subprocess.run(words, cwd=where, check=True, capture_output=True, text=True).stdout


def take_turn(folder: Path) -> bool:
    """Plays the plugin, and returns whether the job has run."""
    with subprocess.Popen([GIVEN.strata, "hook", "turn"], cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          text=True) as hook:
        assert hook.stdin and hook.stdout
        print('{"job": "heartbeat"}', file=hook.stdin, flush=True)
        has_run = bool(json.loads(hook.stdout.readline())["run"])
        if has_run:
            print("done", file=hook.stdin, flush=True)
    return has_run


class Pair:
    def __init__(self, top: Path, earlier_runs: int) -> None:
        self.hub, self.box, self.pi, self.contacts = top / "hub", top / "box", top / "pi", top / "pushes"
        self.run_ms: list[float] = []
        self.skip_ms: list[float] = []
        top.mkdir()
        call(top, "git", "init", "--bare", "hub")

        # The earlier runs are quicker before the ledger moves to the remote. They need another Gateway, if only by name.
        self.add_machine(self.box)
        call(self.box, GIVEN.strata, "fact", "set", "strata:replicas", "00000000000000ab.takes_turns", "yes")
        for _ in range(earlier_runs):
            assert take_turn(self.box)
        as_person(self.box, GIVEN.strata, "coordinator", "move", "--to-remote", "origin", "--yes", "--quiet")
        self.add_machine(self.pi)

        self.play_round()
        call(self.pi, GIVEN.strata, "sync")
        call(self.box, GIVEN.strata, "sync")
        self.bytes_before = self.packed_bytes()
        self.contacts.write_text("", encoding="utf-8")

    def add_machine(self, folder: Path) -> None:
        call(folder.parent, "git", "clone", "hub", folder.name)
        call(folder, "git", "config", "remote.origin.receivepack", f"echo >>{self.contacts}; git-receive-pack")
        call(folder, GIVEN.strata, "init", "--name", folder.name)
        (folder / ".git/strata/wired").write_text("take-turns\n", encoding="utf-8")

    def packed_bytes(self) -> int:
        call(self.hub, "git", "gc", "--prune=now")
        return sum(pack.stat().st_size for pack in self.hub.glob("objects/pack/*.pack"))

    def play_round(self) -> None:
        for folder, times in (self.box, self.run_ms), (self.pi, self.skip_ms):
            began = time.perf_counter()
            assert take_turn(folder) == (folder == self.box)
            times.append((time.perf_counter() - began) * 1000)

    def row(self, name: str, new: "Pair") -> list[str]:
        pushes = len(self.contacts.read_text(encoding="utf-8")) / ROUNDS
        bytes_per_run = (self.packed_bytes() - self.bytes_before) / ROUNDS
        run_ratio = statistics.median(self.run_ms) / statistics.median(new.run_ms)
        skip_ratio = statistics.median(self.skip_ms) / statistics.median(new.skip_ms)
        return [name, f"{pushes:.2f}", f"{run_ratio:.2f}", f"{skip_ratio:.2f}", f"{bytes_per_run * RUNS_IN_A_YEAR / 1e6:.0f} MB"]


def main() -> None:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as top:
        use_home(Path(top))
        os.chdir(top)
        new, old = Pair(Path(top, "new"), 0), Pair(Path(top, "old"), EARLIER_RUNS)
        for _ in range(ROUNDS):
            new.play_round()
            old.play_round()
        print_table(["Earlier runs", "Pushes for a run and a skip", "Time of a run", "Time of a skip", "Growth in a year"],
                    [new.row("none", new), old.row(f"{EARLIER_RUNS:,}", new)])


if __name__ == "__main__":
    main()
