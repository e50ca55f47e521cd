#!/usr/bin/env python3
"""What agents that wait cost `strata serve`: its memory, its share of a core, and the time until a task
reaches one of them. Linux only.

    bench/waiting_agents.py build/strata [--agents 500] [--seconds 20] [--tls]
"""

import argparse
import http.client
import json
import os
import pty
import select
import ssl
import statistics
import subprocess
import tempfile
import time
import urllib.parse
from pathlib import Path

SETTLE_S = 8
TASKS = 20


class Scene:
    def __init__(self, strata: str, home: str, tls: bool) -> None:
        self.strata = os.path.abspath(strata)
        self.home = home
        self.env = {"PATH": os.environ["PATH"], "HOME": home}
        self.run("init", "--new")
        self.secret = self.run("access", "grant", "ci", "-q")

        words = ["serve", "--json", "-q", "--port", "0", "--listen", "127.0.0.1:0"]
        self.server = subprocess.Popen([self.strata, *words, *(["--self-signed"] if tls else [])],
                                       cwd=home, env=self.env, stdout=subprocess.PIPE)
        assert self.server.stdout is not None
        agents = json.loads(self.server.stdout.readline())["data"]["agents"]
        self.address = urllib.parse.urlsplit(agents["url"]).netloc
        self.trust = ssl.create_default_context(cafile=agents["certificate"]) if tls else None

    def run(self, *words: str) -> str:
        """At a terminal, as a person."""
        keyboard, terminal = pty.openpty()
        try:
            return subprocess.check_output([self.strata, *words], cwd=self.home, env=self.env,
                                           stdin=terminal, text=True).strip()
        finally:
            os.close(keyboard)
            os.close(terminal)

    def wait_as(self, agent: str) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection(self.address)
        if self.trust is not None:
            connection = http.client.HTTPSConnection(self.address, context=self.trust)
        headers = {"Authorization": f"Bearer {self.secret}", "Strata-Agent": agent}
        connection.request("POST", "/v1/wait", '{"wait_ms": 3600000}', headers)
        return connection

    def cpu_s(self) -> float:
        fields = Path(f"/proc/{self.server.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def peak_mb(self) -> float:
        status = Path(f"/proc/{self.server.pid}/status").read_text()
        return int(status.partition("VmHWM:")[2].split()[0]) * 1024 / 1e6


def time_to_task_ms(scene: Scene, calls: list[http.client.HTTPConnection]) -> float:
    """From the end of `strata add` until an agent has its answer."""
    scene.run("add", "task", "-q")
    start = time.monotonic()
    ready = select.select([call.sock for call in calls], [], [], 60)[0]
    assert len(ready) == 1, f"{len(ready)} agents got an answer"

    winner = next(call for call in calls if call.sock is ready[0])
    assert json.load(winner.getresponse())["data"]["kind"] == "task"
    calls.remove(winner)
    return (time.monotonic() - start) * 1000


def measure(scene: Scene, agents: int, seconds: float) -> None:
    time.sleep(1)
    calls = [scene.wait_as(f"job-{n}") for n in range(agents)]
    time.sleep(SETTLE_S)

    before_s = scene.cpu_s()
    time.sleep(seconds)
    share = (scene.cpu_s() - before_s) / seconds

    listed = json.loads(scene.run("agent", "list", "--json"))["data"]["agents"]
    waiting = sum(agent["presence"] == "waiting" for agent in listed)
    assert waiting == agents, f"only {waiting} agents wait"

    times_ms = [time_to_task_ms(scene, calls) for _ in range(min(TASKS, agents))]
    print(f"{agents} waiting agents: peak memory {scene.peak_mb():.0f} MB, {share:.1%} of a core; "
          f"a new task arrives after {statistics.median(times_ms):.0f} ms (median)")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata")
    parser.add_argument("--agents", type=int, default=500)
    parser.add_argument("--seconds", type=float, default=20)
    parser.add_argument("--tls", action="store_true")
    options = parser.parse_args()

    with tempfile.TemporaryDirectory() as home:
        scene = Scene(options.strata, home, options.tls)
        try:
            measure(scene, options.agents, options.seconds)
        finally:
            scene.server.terminate()
            scene.server.wait()


if __name__ == "__main__":
    main()
