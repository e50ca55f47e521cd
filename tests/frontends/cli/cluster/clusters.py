"""What the tests of `strata cluster` share. A test program takes STRATA [TEST...]."""

import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable

import machines
import network
from machines import Machine, Site, wait_for
from process import TIMEOUT, UNAVAILABLE, UNKNOWN, Answer

PATIENT = ("--wait", "150s")
AT_ONCE = 5  # the tests mostly wait


def status(machine: Machine) -> Any:
    return machine.ask("cluster", "status")


def advice(machine: Machine) -> str:
    return "\n".join(status(machine)["advice"])


def members(machine: Machine) -> set[str]:
    return {one["name"] for one in status(machine)["machines"] if one["role"] == "member" and one["reachable"]}


def await_members(*voters: Machine) -> None:
    names = {machine.name for machine in voters}
    wait_for(f"members {names}", lambda: all(members(one) == names and status(one)["available"] for one in voters))


def address_of(machine: Machine) -> list[str]:
    """In namespaces, Strata has to find the address itself."""
    return [] if machine.site.network.namespaces else ["--address", machine.address]


def start(machine: Machine, *options: str) -> None:
    machine.ask("init", "--name", machine.name)
    machine.ask("cluster", "start", *address_of(machine), *PATIENT, *options)


def invite(inviter: Machine, name: str) -> str:
    return str(inviter.ask("cluster", "invite", name, *PATIENT)["invitation"])


def join(machine: Machine, inviter: Machine, *options: str) -> None:
    machine.ask("cluster", "join", invite(inviter, machine.name), *address_of(machine), *PATIENT, *options)


def cluster_of(site: Site, *names: str) -> list[Machine]:
    first, *others = all_of_them = [site.add(name) for name in names]
    start(first)
    for machine in others:
        join(machine, first)
    return all_of_them


def boot(machine: Machine) -> None:
    machine.power_on()
    machine.start(machine.program, "serve", "--port", "0")


def stop_service(machine: Machine) -> None:
    machine.signal(signal.SIGTERM, "strata-serve")
    wait_for("the end of the service", lambda: not machine.processes())


def private_dir(machine: Machine) -> Path:
    (found,) = (machine.disk.path / ".local/state/strata/cluster").iterdir()
    return found


def await_plain_copy(machine: Machine) -> None:
    keys = machine.disk.path / ".local/state/strata/cluster"
    wait_for("no keys", lambda: not list(keys.iterdir()))
    wait_for("no cluster", lambda: machine.ask("status")["cluster"] is None)


def lock(machine: Machine, name: str) -> Answer:
    return machine.strata("--json", "--agent", machine.name, "lock", "acquire", name, "--ttl", "1h")


def take(machine: Machine, name: str) -> int:
    """The token, as soon as the cluster answers."""

    def attempt() -> int | None:
        answer = lock(machine, name)
        assert answer.status in (0, TIMEOUT, UNAVAILABLE, UNKNOWN), answer
        if answer.status == TIMEOUT and holders(machine).get(name) == machine.name:  # by an unknown outcome
            return next(int(one["token"]) for one in machine.ask("lock", "list") if one["name"] == name)
        return int(answer.data["token"]) if answer.status == 0 else None

    return wait_for(f"lock {name} on {machine.name}", attempt)


def holders(machine: Machine) -> dict[str, str]:
    """On a busy machine, the list may lack what another machine has just done."""
    return {one["name"]: one["holder"] for one in machine.ask("lock", "list") if one["held"]}


def await_fact(machine: Machine, entity: str, value: str) -> None:
    wait_for(f"{entity} on {machine.name}", lambda: machine.strata("fact", "get", entity, "is").out.strip() == value)


def refused(answer: Answer, exit_status: int, words: str) -> None:
    assert answer.status == exit_status and words in answer.err, answer


def done(answer: Answer) -> str:
    assert answer.status == 0, answer
    return answer.out


def add_program(site: Site, name: str, script: str) -> Path:
    path = site.home / f"{name}.new"  # a service must not find half of it
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)
    return path.replace(site.home / "bin" / name)


def passes_alone(name: str) -> bool:
    child = subprocess.run([sys.executable, *sys.argv[:2], name], stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    print(child.stdout.decode(errors="replace") + (f"FAILED {name}\n" if child.returncode else ""), end="", flush=True)
    return child.returncode == 0


def run(*tests: Callable[[Site], None], needs_namespaces: bool = False) -> None:
    """Each test gets a process and a network of its own. Name the slow ones first."""
    by_name = {test.__name__: test for test in tests}
    names = sys.argv[2:] or list(by_name)
    if len(names) > 1:
        with ThreadPoolExecutor(AT_ONCE) as pool:
            sys.exit(not all(list(pool.map(passes_alone, names))))
    machines.prepare()
    if needs_namespaces and not network.of_this_test().namespaces:
        print(f"skipped {names[0]}: it needs network namespaces", flush=True)
        return
    began = time.monotonic()
    with Site(Path(sys.argv[1]).resolve()) as site:
        by_name[names[0]](site)
    print(f"ok {names[0]} ({time.monotonic() - began:.0f} s)", flush=True)
