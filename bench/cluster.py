#!/usr/bin/env python3
"""Commands and claims in a cluster of three members, beside plain puts into the same etcd.

The machines listen on loopback, and their files are in TMPDIR. All clients are on the first one, and use
its member's socket. The kinds of cluster_load.c take turns, so that other load slows all alike.
"""
import contextlib
import json
import os
import signal
import socket
import statistics
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any

from benchmark import ROOT, print_table, setting

GIVEN = setting()
BUILD = GIVEN.build
ROUNDS = GIVEN.size(3, 1)
ETCD = os.environ.get("STRATA_ETCD") or subprocess.check_output([ROOT / "scripts/debian-tool.sh", "etcd"], text=True).strip()
COUNTS = {1: GIVEN.size(200, 2), 64: GIVEN.size(7680, 64)}  # by the number of processes
CLAIMS_MAX = 640  # held at one time


def run(machine: Path, program: str, *words: str) -> str:
    environment = {"PATH": f"{BUILD}:{os.environ['PATH']}", "HOME": f"{machine}.home", "STRATA_ETCD": ETCD}
    done = subprocess.run([BUILD / program, *words], cwd=machine, env=environment, text=True, capture_output=True,
                          stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise RuntimeError(done.stderr)
    return done.stdout.strip()


def status(machine: Path) -> Any:
    return json.loads(run(machine, "strata", "cluster", "status", "--json"))["data"]


def free_ports(first: int) -> int:
    """The first of three in a row."""
    for port in range(first, first + 300, 3):
        with contextlib.suppress(OSError):
            for one in range(port, port + 3):
                socket.create_server(("127.0.0.1", one)).close()
            return port
    raise RuntimeError("no free ports")


def start(directory: Path, stack: contextlib.ExitStack) -> Path:
    first, port = directory / "one", 23000
    for machine in (first, directory / "two", directory / "three"):
        machine.mkdir()
        port = free_ports(port + 3)
        if machine == first:
            run(first, "strata", "init", "--new")
        words = ["start"] if machine == first else ["join", run(first, "strata", "cluster", "invite", machine.name, "--quiet")]
        run(machine, "strata", "cluster", *words, "--address", "127.0.0.1", "--port", str(port))
        stack.callback(os.kill, status(machine)["service"]["pid"], signal.SIGKILL)
    for _ in range(240):
        if sum(one["role"] == "member" and one["reachable"] for one in status(first)["machines"]) == 3:
            return first
        time.sleep(0.5)
    raise RuntimeError("the cluster did not get three members")


def measure(machine: Path, processes: int) -> list[float]:
    """Puts, commands and claims in a second."""
    counts = {"put": COUNTS[processes], "lock": COUNTS[processes], "claim": min(COUNTS[processes], CLAIMS_MAX)}
    rounds = [[float(run(machine, "tests/engine/strong/ledger/etcd/cluster_load", kind, str(processes), str(count)).split()[0])
               for kind, count in counts.items()] for _ in range(ROUNDS)]
    return [statistics.median(column) for column in zip(*rounds)]


def main() -> None:
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
        stack.callback(time.sleep, 1)  # the members end with their services
        machine = start(Path(directory), stack)
        figures = {processes: measure(machine, processes) for processes in COUNTS}

    print_table(["Processes", "Plain puts in a second", "Commands, times the puts", "Claims, times the puts"],
                ([str(processes), f"{puts:,.0f}", f"{commands / puts:.2f}", f"{claims / puts:.2f}"]
                 for processes, (puts, commands, claims) in figures.items()))


if __name__ == "__main__":
    main()
