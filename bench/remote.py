#!/usr/bin/env python3
"""What it costs to work through `strata serve`, on loopback. Needs Linux.

First `strata next --json` as a new process: in the workspace, through plain HTTP, and through TLS. The kinds take
turns, so that other load slows all alike. Then the server's memory and processor time while many agents wait.
"""
import contextlib
import http.client
import json
import os
import socket
import statistics
import subprocess
import tempfile
import time
import urllib.parse
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from benchmark import as_person, print_table, setting, use_home

GIVEN = setting()
COMMANDS = GIVEN.size(60, 1)  # of each kind
AGENTS = GIVEN.size(500, 2)
SETTLE_S = GIVEN.size(8, 2)
WAITING_S = GIVEN.size(8, 1)


def ask(machine: Path, *words: str) -> Any:
    return json.loads(as_person(machine, GIVEN.strata, "--json", "-q", *words))["data"]


def wait_until_listening(url: str) -> None:
    """The server prints the address for agents a moment before it listens there."""
    address = urllib.parse.urlsplit(url)
    for _ in range(300):
        with contextlib.suppress(ConnectionRefusedError):
            socket.create_connection((address.hostname, address.port or 80)).close()
            return
        time.sleep(0.1)
    raise SystemExit(f"the server does not listen at {url}")


@contextlib.contextmanager
def server(machine: Path, *options: str) -> Iterator[tuple[int, Any, str]]:
    """A new workspace that is served: the process, its addresses, and a secret."""
    machine.mkdir()
    ask(machine, "init", "--new")
    secret = ask(machine, "access", "grant", "ci", "--rate", "100000")["secret"]

    words = [GIVEN.strata, "serve", "--json", "-q", "--port", "0", "--listen", "127.0.0.1:0", *options]
    with subprocess.Popen(words, cwd=machine, stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout is not None
            served = json.loads(process.stdout.readline())["data"]
            wait_until_listening(served["agents"]["url"])
            yield process.pid, served, secret
        finally:
            process.terminate()


def next_s(directory: Path, variables: dict[str, str]) -> float:
    start = time.perf_counter()
    subprocess.run([GIVEN.strata, "next", "--json"], cwd=directory, env={**os.environ, "STRATA_AGENT": "ci.job", **variables},
                   check=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    return time.perf_counter() - start


def commands(home: Path) -> list[list[str]]:
    machine, elsewhere = home / "commands", home / "job"
    elsewhere.mkdir()
    with server(machine, "--self-signed") as (_, served, secret):
        plain = {"STRATA_SECRET": secret, "STRATA_URL": served["url"].partition("/?")[0]}
        tls = {"STRATA_SECRET": secret, "STRATA_URL": served["agents"]["url"], "STRATA_PIN": served["agents"]["pin"]}
        for _ in range(3 * COMMANDS):
            ask(machine, "add", "task")
        rounds = [(next_s(machine, {}), next_s(elsewhere, plain), next_s(elsewhere, tls)) for _ in range(COMMANDS)]

    local_s, *remote_s = (statistics.median(times) for times in zip(*rounds))
    return [[f"`next` through {kind}", f"{seconds / local_s:.1f} times the local time"]
            for kind, seconds in zip(("HTTP", "TLS"), remote_s)]


def processor_s(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def peak_mb(pid: int) -> float:
    return int(Path(f"/proc/{pid}/status").read_text().partition("VmHWM:")[2].split()[0]) * 1024 / 1e6


def waiting_agents(home: Path) -> list[str]:
    machine = home / "waiting"
    with server(machine) as (pid, served, secret), contextlib.ExitStack() as calls:
        for number in range(AGENTS):
            call = http.client.HTTPConnection(urllib.parse.urlsplit(served["agents"]["url"]).netloc)
            calls.callback(call.close)
            call.request("POST", "/v1/wait", '{"wait_ms": 3600000}',
                         {"Authorization": f"Bearer {secret}", "Strata-Agent": f"job-{number}"})
        time.sleep(SETTLE_S)

        before_s = processor_s(pid)
        time.sleep(WAITING_S)
        share = (processor_s(pid) - before_s) / WAITING_S

        waiting = sum(agent["presence"] == "waiting" for agent in ask(machine, "agent", "list")["agents"])
        assert waiting == AGENTS, f"only {waiting} agents wait"
        memory_mb = peak_mb(pid)
    return [f"the server, while {AGENTS} agents wait without TLS", f"{memory_mb:.0f} MB, {share:.1%} of a core"]


def main() -> None:
    with tempfile.TemporaryDirectory() as home:
        use_home(Path(home))
        print_table(["", "Cost"], [*commands(Path(home)), waiting_agents(Path(home))])


if __name__ == "__main__":
    main()
