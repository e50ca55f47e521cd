#!/usr/bin/env python3
"""remote.py - what it costs to work through `strata serve`, on loopback.

    bench/remote.py BUILD [ROUNDS]

First `strata next --json` as a new process: in the workspace, through plain HTTP, and through TLS. Then claims
through the JSON routes of a machine in a cluster of three, beside plain puts into the same etcd. The kinds take
turns, so that other load slows all alike. Prints the medians of the rounds (5), and exits with 1 if the goal is
missed. With STRATA_BENCH_TINY=1, it only shows that it runs.
"""
import contextlib
import json
import multiprocessing
import os
import pty
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.parse
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import cluster
from cluster import BUILD, ROUNDS

TINY = "STRATA_BENCH_TINY" in os.environ
COMMANDS = 3 if TINY else 60  # of each kind in a round
CLAIMS = {1: 4, 16: 32} if TINY else {1: 200, 16: 640}  # in a round, by the number of clients


def environment_of(machine: Path) -> dict[str, str]:
    return {"PATH": os.environ["PATH"], "HOME": f"{machine}.home"}


def as_person(machine: Path, *words: str) -> Any:
    keyboard, terminal = pty.openpty()
    try:
        answer = subprocess.check_output([BUILD / "strata", "--json", "-q", *words], cwd=machine,
                                         env=environment_of(machine), stdin=terminal)
        return json.loads(answer)["data"]
    finally:
        os.close(keyboard)
        os.close(terminal)


def grant(machine: Path) -> str:
    return str(as_person(machine, "access", "grant", "ci", "--tasks", "--rate", "100000")["secret"])


# --- one command


def next_ms(directory: Path, environment: dict[str, str]) -> float:
    start = time.perf_counter()
    subprocess.run([BUILD / "strata", "next", "--json"], cwd=directory, env=environment, check=True,
                   stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    return (time.perf_counter() - start) * 1000


def measure_commands(directory: Path, stack: contextlib.ExitStack) -> dict[str, float]:
    machine, elsewhere = directory / "alone", directory / "job"
    machine.mkdir()
    elsewhere.mkdir()
    as_person(machine, "init", "--new")
    secret = grant(machine)

    server = stack.enter_context(subprocess.Popen([BUILD / "strata", "serve", "-q", "--port", "0"], cwd=machine,
                                                  env=environment_of(machine), stdout=subprocess.PIPE, text=True))
    stack.callback(server.terminate)
    assert server.stdout is not None
    server.stdout.readline()
    plain_url = as_person(machine, "serve")["url"].partition("/?")[0]
    tls = as_person(machine, "serve", "--listen", "127.0.0.1:0", "--self-signed")["agents"]

    local = environment_of(machine) | {"STRATA_AGENT": "ci.job"}
    remote = local | {"STRATA_SECRET": secret}
    kinds = {
        "local": (machine, local),
        "HTTP": (elsewhere, remote | {"STRATA_URL": plain_url}),
        "TLS": (elsewhere, remote | {"STRATA_URL": tls["url"], "STRATA_PIN": tls["pin"]}),
    }

    times_ms: dict[str, list[float]] = {kind: [] for kind in kinds}
    Client(plain_url, secret, "planner").repeat("add", {"title": "task"}, COMMANDS * len(kinds))
    for _ in range(ROUNDS):
        for _ in range(COMMANDS):
            for kind, (where, environment) in kinds.items():
                times_ms[kind].append(next_ms(where, environment))
        as_person(machine, "free", "ci.job")
    return {kind: statistics.median(times) for kind, times in times_ms.items()}


# --- claims in a cluster


@dataclass
class Client:
    """As little as HTTP allows, because the client of the puts is written in C."""
    url: str
    secret: str
    agent: str

    def repeat(self, action: str, arguments: dict[str, Any], count: int) -> list[tuple[float, float]]:
        """The start and the end of each request, on one connection."""
        address = urllib.parse.urlsplit(self.url)
        body = json.dumps(arguments)
        spans = []
        with socket.create_connection((address.hostname, address.port or 80)) as connection:
            answers = connection.makefile("rb")
            for _ in range(count):
                request = (f"POST /v1/{action} HTTP/1.1\r\nHost: {address.netloc}\r\nStrata-Agent: {self.agent}\r\n"
                           f"Authorization: Bearer {self.secret}\r\nIdempotency-Key: {os.urandom(16).hex()}\r\n"
                           f"Content-Length: {len(body)}\r\n\r\n{body}").encode()
                start = time.monotonic()
                connection.sendall(request)
                while answers.readline().strip():
                    pass
                answer = answers.readline()  # the body is one line
                spans.append((start, time.monotonic()))
                assert answer.startswith(b'{"schema_version":1,"data":'), answer
        return spans


def measure_claims(url: str, secret: str, clients: int) -> list[float]:
    """Claims per second, and milliseconds for one."""
    agents = [Client(url, secret, f"job-{n}") for n in range(clients)]
    with multiprocessing.Pool(clients) as pool:
        parts = pool.starmap(Client.repeat, [(agent, "next", {}, CLAIMS[clients] // clients) for agent in agents], 1)
    for agent in agents:
        agent.repeat("free", {"holder": f"ci.{agent.agent}"}, 1)

    spans = [span for part in parts for span in part]
    seconds = max(end for _, end in spans) - min(start for start, _ in spans)
    return [len(spans) / seconds, statistics.median(end - start for start, end in spans) * 1000]


def measure_puts(machine: Path, clients: int) -> list[float]:
    figures = cluster.run(machine, "tests/ledger/etcd/cluster_load", "put", str(clients), str(CLAIMS[clients]))
    return [float(figure) for figure in figures.split()]


def measure_cluster(directory: Path, stack: contextlib.ExitStack) -> dict[int, list[float]]:
    machine = cluster.start(directory, stack)
    secret = grant(machine)
    url = as_person(machine, "serve", "--listen", "127.0.0.1:0")["agents"]["url"]
    Client(url, secret, "planner").repeat("add", {"title": "task"}, max(CLAIMS.values()))

    figures = {}
    for clients in CLAIMS:
        rounds = [measure_puts(machine, clients) + measure_claims(url, secret, clients) for _ in range(ROUNDS)]
        figures[clients] = [statistics.median(column) for column in zip(*rounds)]
    return figures


def main() -> None:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        with contextlib.ExitStack() as stack:
            commands_ms = measure_commands(Path(directory), stack)
        print("| `strata next` | time | of the local time |\n|---|---|---|")
        for kind, time_ms in commands_ms.items():
            print(f"| {kind} | {time_ms:.2f} ms | {time_ms / commands_ms['local']:.2f} |", flush=True)

        with contextlib.ExitStack() as stack:
            stack.callback(time.sleep, 1)  # the members end with their services
            figures = measure_cluster(Path(directory), stack)
        print("\n| clients | puts | claims through HTTP |\n|---|---|---|")
        for clients, row in figures.items():
            print(f"| {clients} |", *(f"{row[i]:,.0f}/s, {row[i + 1]:.2f} ms |" for i in (0, 2)))

    ratio = commands_ms["HTTP"] / commands_ms["local"]
    print(f"\nthrough HTTP, `next` takes {ratio:.2f} times as long as in the workspace (goal: at most 2)")
    sys.exit(ratio > 2)


if __name__ == "__main__":
    main()
