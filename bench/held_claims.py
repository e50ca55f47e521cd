#!/usr/bin/env python3
"""held_claims.py - what `strata next` and an idle service cost with 2,000 claims held, and with none.

    bench/held_claims.py build/strata [CLAIMS]

Each claim has its own agent. Two workspaces take turns, so that other load slows both alike: first by
themselves, then each as a cluster of one machine. The service's figure leaves out etcd. Needs Linux.
Exits with 1 if the claims cost more than half as much again.
"""
import contextlib
import json
import os
import resource
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

STRATA = Path(sys.argv[1]).resolve()
CLAIMS = int(sys.argv[2]) if len(sys.argv) > 2 else 2000
TOOL = Path(__file__).resolve().parent.parent / "scripts/debian-tool.sh"
ETCD = os.environ.get("STRATA_ETCD") or subprocess.check_output([TOOL, "etcd"], text=True).strip()
ROUNDS = 100
IDLE_S = 40  # the service has then looked at each claim
RATIO_MAX = 1.5


def strata(where: Path, *words: str) -> Any:
    environment = {"PATH": os.environ["PATH"], "HOME": f"{where}.home", "STRATA_ETCD": ETCD}
    done = subprocess.run([STRATA, "--json", *words], cwd=where, env=environment, text=True, capture_output=True,
                          stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise RuntimeError(done.stdout + done.stderr)
    return json.loads(done.stdout)["data"]


def fill(where: Path, claims: int) -> None:
    where.mkdir()
    strata(where, "init", "--new")
    tasks = (json.dumps({"id": f"t-{i}", "title": f"part {i}"}) for i in range(CLAIMS + 2 * ROUNDS + 100))
    (where / "tasks.jsonl").write_text("\n".join(tasks))
    strata(where, "import", "--format", "beads", "tasks.jsonl")

    def claim(number: int) -> None:
        strata(where, "--agent", f"agent-{number}", "claim", str(number), "--term", "2h", "--wait", "60s")

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(claim, range(1, claims + 1)))


def next_ms(where: Path) -> tuple[float, float]:
    """On the clock, and of the processor."""
    began, used = time.perf_counter(), used_by_children_s()
    task = strata(where, "--agent", "ann", "next")
    spent = time.perf_counter() - began, used_by_children_s() - used
    strata(where, "--agent", "ann", "done", str(task["seq"]))
    return spent[0] * 1000, spent[1] * 1000


def used_by_children_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def compare(name: str, without: float, among: float) -> bool:
    print(f"{name}: {without:.2f} ms, {among:.2f} ms with {CLAIMS:,} claims: {among / without:.2f} times", flush=True)
    return among <= RATIO_MAX * without


def compare_next(name: str, places: list[Path]) -> list[bool]:
    rounds = [[next_ms(where) for where in places] for _ in range(ROUNDS)]
    return [
        compare(f"{name}, {kind}", *(statistics.median(one[place][index] for one in rounds) for place in (0, 1)))
        for index, kind in enumerate(("clock", "processor"))
    ]


def service_ms(service: Any) -> float:
    threads = (path for key in ("pid", "cluster_pid") for path in Path(f"/proc/{service[key]}/task").iterdir())
    return sum(int((thread / "schedstat").read_text().split()[0]) for thread in threads) / 1e6


def compare_idle(services: list[Any]) -> bool:
    time.sleep(5)
    before = [service_ms(service) for service in services]
    time.sleep(IDLE_S)
    without, among = ((service_ms(service) - ms) / IDLE_S for service, ms in zip(services, before))
    return compare("an idle service, processor in each second", without, among)


def stop(pid: int) -> None:
    os.kill(pid, signal.SIGTERM)
    while Path(f"/proc/{pid}/cwd").exists():
        time.sleep(0.1)


def main() -> int:
    with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as stack:
        places = [Path(directory, "without"), Path(directory, "among")]
        fill(places[0], 0)
        fill(places[1], CLAIMS)
        results = compare_next("next", places)

        services = []
        for where in places:
            services.append(strata(where, "cluster", "start", "--address", "127.0.0.1", "--wait", "150s")["service"])
            stack.callback(stop, services[-1]["pid"])
        results += compare_next("next in a cluster", places)
        results.append(compare_idle(services))
    return not all(results)


if __name__ == "__main__":
    sys.exit(main())
