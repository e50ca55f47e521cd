"""How long no machine can run a side effect after a failure. Unlike the schedules, this runs in real time."""
import os
import signal
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

from replica_arms import ARMS, PATIENCE_S, Files, Layer3, Unavailable
from replica_fleet import Fleet
from replica_tally import wait_s

OUTAGE_S = 10.0
RETRY_S = 0.25
ETCD = "Strata 1+2+3, etcd"
PATIENT = "--wait=150s"


class Member(Layer3):
    """A machine of a cluster on the loopback interface."""

    def create(self, tasks: list[str]) -> None:
        self.strata("init", "--new", "--name", self.name)

    def join(self) -> None:
        """`cluster join` creates the workspace."""

    def start(self, *verb: str) -> None:
        def has_started() -> bool:
            return bool(self.strata("cluster", *verb, "--name", self.name, "--address", "127.0.0.1", PATIENT))

        self.env["STRATA_ETCD"] = os.environ["STRATA_ETCD"]
        wait_until(has_started)

    def status(self) -> Any:
        return self.strata("cluster", "status")

    def sees_all_members(self) -> bool:
        status = self.status()
        voters = sum(machine["role"] == "member" and machine["reachable"] for machine in status["machines"])
        return voters == 3 and bool(status["leader"])

    def kill(self) -> None:
        service = self.status()["service"]
        for name in "pid", "cluster_pid", "etcd_pid":
            if service[name]:
                with suppress(ProcessLookupError):
                    os.kill(service[name], signal.SIGKILL)


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while time.monotonic() < deadline:
        with suppress(Unavailable):
            if condition():
                return
        time.sleep(RETRY_S)
    raise TimeoutError(condition)


def probe(fleet: Fleet[Files], machines: Sequence[Files], limit_s: float) -> float:
    """The machines take turns with new keys, until one is served or the time is up."""
    fleet.take_observations()
    deadline = time.monotonic() + limit_s
    while not any(fleet.send(machine, uuid.uuid4().hex) for machine in machines) and time.monotonic() < deadline:
        time.sleep(RETRY_S)
    return round(wait_s(*fleet.take_observations()), 3)


def through_remote(fleet: Fleet[Files], outage_s: float) -> dict[str, float]:
    """A machine dies in the middle of an effect. It also loses its link, so no background process can speak for it."""
    first, *others = fleet.machines
    waits = {"no failure": probe(fleet, fleet.machines, PATIENCE_S)}

    fleet.send_and_die(first, uuid.uuid4().hex, "after")
    first.disconnect()
    waits["coordinator dead"] = probe(fleet, others, outage_s)

    for machine in fleet.machines:
        machine.disconnect()
    waits["remote dead"] = probe(fleet, fleet.machines, outage_s)

    for machine in fleet.machines:
        machine.reconnect()
    waits["all back"] = probe(fleet, fleet.machines, PATIENCE_S)
    return waits


def in_cluster(fleet: Fleet[Member], outage_s: float) -> dict[str, float]:
    for machine in fleet.machines:
        wait_until(machine.sees_all_members)
    waits = {"no failure": probe(fleet, fleet.machines, PATIENCE_S)}

    for machine in fleet.machines:
        machine.disconnect()
    waits["remote dead"] = probe(fleet, fleet.machines, outage_s)

    leader_name: str = fleet.machines[0].status()["leader"]
    leader, *others = sorted(fleet.machines, key=lambda machine: machine.name != leader_name)
    leader.kill()
    waits["coordinator dead"] = probe(fleet, others, outage_s)

    for machine in fleet.machines:
        machine.reconnect()
    leader.start("start")
    waits["all back"] = probe(fleet, fleet.machines, PATIENCE_S)
    return waits


@contextmanager
def cluster(site: Path) -> Iterator[Fleet[Member]]:
    fleet = Fleet(Member, site)
    first, *others = fleet.machines
    with ExitStack() as services:
        services.callback(first.kill)
        first.start("start")
        for machine in others:
            invitation = first.strata("cluster", "invite", machine.name, PATIENT)["invitation"]
            services.callback(machine.kill)
            machine.start("join", invitation)
        yield fleet


def run(arm: str, trials: int, outage_s: float = OUTAGE_S) -> list[dict[str, float]]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as site:
        if arm == ETCD:
            with cluster(Path(site)) as members:
                return [in_cluster(members, outage_s) for _ in range(trials)]

        fleet = Fleet(ARMS[arm], Path(site))
        return [through_remote(fleet, outage_s) for _ in range(trials)]
