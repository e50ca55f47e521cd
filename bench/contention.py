#!/usr/bin/env python3
"""Clones that race for a ledger on their Git remote, when each fetch and each push takes a second."""
import os
import shutil
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

GIVEN = setting()
CLONES = GIVEN.size(6, 2)
JOBS = GIVEN.size(10, 2)
SECONDS = GIVEN.size(180, 1)
ONE_LOCK_CLONES = (3, 12) if not GIVEN.small else (2,)
ONE_LOCK_SECONDS = GIVEN.size(60, 1)
HALF_REQUEST_S = 0.05 if GIVEN.small else 0.5

# The remote acts in the middle of a request. Pushes that it rejects count too.
SLOW_GIT = """#!/bin/sh
for word; do
    case $word in push | fetch)
        echo "$word" >>"$CONTACTS"
        sleep {half}; '{git}' "$@"; status=$?; sleep {half}
        exit $status ;;
    esac
done
exec '{git}' "$@"
"""


class Team:
    """Clones of a new bare repository that has their ledger."""

    def __init__(self, top: Path, size: int) -> None:
        self.contacts = top / "contacts"
        self.grants_in_time = 0
        self.clones = [top / f"clone-{number}" for number in range(size)]
        subprocess.run(["git", "init", "-q", "--bare", top / "hub"], check=True, capture_output=True)
        for clone in self.clones:
            subprocess.run(["git", "clone", "-q", top / "hub", clone], check=True, capture_output=True)
            subprocess.run([GIVEN.strata, "init"], cwd=clone, check=True, capture_output=True)
            if clone == self.clones[0]:
                as_person(clone, GIVEN.strata, "coordinator", "move", "--to-remote", "origin", "--yes", "--quiet")
        self.await_quiet()

        (top / "git").write_text(SLOW_GIT.format(half=HALF_REQUEST_S, git=shutil.which("git")), encoding="utf-8")
        (top / "git").chmod(0o755)
        self.variables = os.environ | {"PATH": f"{top}:{os.environ['PATH']}", "CONTACTS": str(self.contacts)}

    def await_quiet(self) -> None:
        """A background process of the setup would reach the remote without the delay."""
        for clone in self.clones:
            subprocess.run([GIVEN.strata, "sync"], cwd=clone, check=True, capture_output=True)
        time.sleep(GIVEN.size(25, 0))

    def request(self, clone: Path, *words: str) -> tuple[bool, float]:
        began = time.monotonic()
        done = subprocess.run([GIVEN.strata, "--agent", clone.name, *words], cwd=clone, env=self.variables,
                              stdin=subprocess.DEVNULL, capture_output=True, check=False)
        return done.returncode == 0, time.monotonic() - began

    def keep_locking(self, clone: Path) -> list[tuple[bool, float]]:
        end = time.monotonic() + SECONDS
        results: list[tuple[bool, float]] = []
        while time.monotonic() < end:
            results.append(self.request(clone, "lock", "acquire", f"{clone.name}-{len(results)}", "--ttl=1h"))
        return results

    def share_one_lock(self, clone: Path) -> list[tuple[bool, float]]:
        end = time.monotonic() + ONE_LOCK_SECONDS
        results: list[tuple[bool, float]] = []
        while time.monotonic() < end:
            results.append(self.request(clone, "lock", "counter", "--wait=90s", "--", "true"))
            self.grants_in_time += results[-1][0] and time.monotonic() < end
        return results

    def run_job(self, clone: Path) -> list[tuple[bool, float]]:
        return [self.request(clone, "once", "--key", clone.name, "--", "true")]

    def row(self, name: str, results: list[list[tuple[bool, float]]]) -> list[str]:
        granted = [sum(is_granted for is_granted, _ in of_clone) for of_clone in results]
        seconds = sorted(taken for of_clone in results for _, taken in of_clone)
        pushes = self.contacts.read_text(encoding="utf-8").split().count("push")
        return [name, str(sum(granted)), str(len(seconds) - sum(granted)), f"{min(granted)} to {max(granted)}",
                f"{seconds[len(seconds) // 2]:.0f} s, {seconds[-1]:.0f} s", f"{pushes / max(sum(granted), 1):.1f}"]


def main() -> None:
    # A background process ends when its workspace is gone, and may write until then.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary, ThreadPoolExecutor(max(JOBS, *ONE_LOCK_CLONES)) as pool:
        home = Path(temporary)
        use_home(home)
        team = Team(home / "locks", CLONES)
        rows = [team.row(f"{CLONES} clones take locks", list(pool.map(team.keep_locking, team.clones)))]
        team = Team(home / "jobs", JOBS)
        rows.append(team.row(f"{JOBS} jobs start `once` together", list(pool.map(team.run_job, team.clones))))
        for size in ONE_LOCK_CLONES:
            team = Team(home / f"one-lock-{size}", size)
            results = list(pool.map(team.share_one_lock, team.clones))
            rows.append(team.row(f"{size} clones share one lock; {team.grants_in_time} grants in the first minute", results))
    print_table(["Load", "Granted", "Failed", "Granted to one clone", "Median and longest request", "Pushes for each grant"], rows)


if __name__ == "__main__":
    main()
