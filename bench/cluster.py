#!/usr/bin/env python3
"""cluster.py - commands and claims in a cluster of three members, beside plain puts into the same etcd.

    bench/cluster.py BUILD [ROUNDS]

The machines listen on loopback, and their files are in TMPDIR. All clients are on the first one, and use
its member's socket. The kinds of cluster_load.c take turns, so that other load slows all alike. Prints the medians
of the rounds (5), and exits with 1 if a goal is missed.
"""
import contextlib
import json
import os
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

BUILD = Path(sys.argv[1]).resolve()
ROUNDS = int(sys.argv[2]) if len(sys.argv) > 2 else 5
TOOL = Path(__file__).resolve().parent.parent / "scripts/debian-tool.sh"
ETCD = os.environ.get("STRATA_ETCD") or subprocess.check_output([TOOL, "etcd"], text=True).strip()
COUNTS = {1: 200, 16: 1600, 64: 7680}  # by the number of processes
CLAIMS_MAX = 640  # held at one time


def run(machine: Path, program: str, *words: str) -> str:
    environment = {"PATH": f"{BUILD}/src/serve:{os.environ['PATH']}", "HOME": f"{machine}.home", "STRATA_ETCD": ETCD}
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
    """Puts per second, milliseconds for one, and the same for commands and for claims."""
    counts = {"put": COUNTS[processes], "lock": COUNTS[processes], "claim": min(COUNTS[processes], CLAIMS_MAX)}
    rounds = [[float(figure) for kind, count in counts.items()
               for figure in run(machine, "tests/ledger/etcd/cluster_load", kind, str(processes), str(count)).split()]
              for _ in range(ROUNDS)]
    return [statistics.median(column) for column in zip(*rounds)]


def main() -> None:
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))
        stack.callback(time.sleep, 1)  # the members end with their services
        machine = start(Path(directory), stack)
        figures = {processes: measure(machine, processes) for processes in COUNTS}
    print("| processes | puts | commands of the ledger | claims of tasks |\n|---|---|---|---|")
    for processes, row in figures.items():
        print(f"| {processes} |", *(f"{row[i]:,.0f}/s, {row[i + 1]:.2f} ms |" for i in (0, 2, 4)))
    rate, duration = figures[64][2] / figures[64][0], figures[1][5] / figures[1][1]
    print(f"64 processes: {rate:.2f} times as many commands as puts (goal: at least 2)")
    print(f"one process: a claim takes {duration:.2f} times as long as a put (goal: at most 1.5)")
    sys.exit(rate < 2 or duration > 1.5)


if __name__ == "__main__":
    main()
