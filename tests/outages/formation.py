"""Makes a cluster of test machines with the commands of docs/concepts/cluster.md, and looks at it."""

import json
import uuid
from typing import Any, Sequence

from machines import Machine, wait_for
from process import UNAVAILABLE, Answer, Stuck

NAMES = ("desk", "box", "pi")
PATIENT = "--wait=150s"


def address_of(machine: Machine) -> list[str]:
    """In namespaces, Strata has to find the address itself, and to follow its changes."""
    return [] if machine.site.network.namespaces else ["--address", machine.address]


def insist(machine: Machine, *args: str) -> Answer:
    """During an election or a redaction, etcd may not answer. Then a person repeats the command."""

    def attempt() -> Answer | None:
        answer = machine.strata(*args, PATIENT)
        gave_up_early = answer.status == UNAVAILABLE and "timed out waiting" not in answer.err
        return None if gave_up_early else answer

    return wait_for(f"an answer to {args}", attempt)


def join(machine: Machine, inviter: Machine) -> None:
    invitation = inviter.ask("cluster", "invite", machine.name, PATIENT)["invitation"]
    answer = insist(machine, "cluster", "join", invitation, *address_of(machine))
    if answer.status != 0:
        raise Stuck(f"{machine.name} cannot join: {answer.err}")


def form(machines: Sequence[Machine]) -> None:
    """The first machine has a workspace."""
    first, *others = machines
    first.ask("cluster", "start", *address_of(first), PATIENT)
    for machine in others:
        join(machine, first)
    wait_until_whole(machines)


def remove(machine: Machine, remover: Machine) -> None:
    answer = insist(remover, "cluster", "leave", machine.name)
    if answer.status != 0 and "has no machine" not in answer.err:  # after an attempt without an answer
        raise Stuck(f"{machine.name} cannot be removed: {answer.err}")


def recover(survivor: Machine) -> None:
    """Until the service misses the lost machines, the command refuses."""
    command = ("cluster", "recover", "--reason", "the others are lost", PATIENT)
    wait_for("the recovery", lambda: survivor.at_terminal(*command).status == 0)
    cleared = survivor.at_terminal("coordinator", "clear", "--evidence", "the copies were equal", PATIENT)
    if cleared.status != 0:
        raise Stuck(f"the doubt cannot be cleared: {cleared.err}")


def serve(machine: Machine) -> None:
    """What a systemd unit does after a boot or a crash."""
    machine.start(machine.program, "serve", "--port", "0")


def status(machine: Machine) -> Any:
    answer = machine.strata("--json", "cluster", "status")
    return answer.data if answer.out else {"leader": None, "machines": []}


def is_healthy(machine: Machine) -> bool:
    """Whether its own member knows a leader."""
    known = json.loads((machine.root / ".strata/cluster/status.json").read_text())
    return bool(known["reports"][known["overview"]["name"]]["healthy"])


def leader(machines: Sequence[Machine]) -> Machine:
    def agreed() -> Machine | None:
        names = {status(machine)["leader"] for machine in machines}
        return next((machine for machine in machines if names == {machine.name}), None)

    return wait_for("the machines agree on a leader", agreed)


def knows_of_recovery(machine: Machine) -> bool:
    return any("recovered without this machine" in line for line in status(machine).get("advice", []))


def takes_a_lock(machine: Machine) -> bool:
    return machine.strata("lock", "acquire", uuid.uuid4().hex, "--ttl=1s").status == 0


def wait_for_ledger(machine: Machine) -> None:
    wait_for(f"{machine.name} takes a lock", lambda: takes_a_lock(machine))


def wait_until_whole(machines: Sequence[Machine]) -> None:
    def voters(machine: Machine) -> int:
        return sum(m["role"] == "member" and m["reachable"] for m in status(machine)["machines"])

    expected = len(machines) if len(machines) > 2 else 1
    for machine in machines:
        wait_for(f"{machine.name} sees all members", lambda: voters(machine) == expected)
        wait_for_ledger(machine)


def wait_until_equal(machines: Sequence[Machine]) -> None:
    def agree(key: str, *command: str) -> bool:
        return len({machine.ask(*command)[key] for machine in machines}) == 1

    wait_for("all copies have the same records", lambda: agree("digest", "status"))
    for machine in machines:  # the service carries out an order after it has stored it
        wait_for("the end of a redaction", lambda: "redaction is unfinished" not in machine.strata("doctor").out)
    wait_for("all copies have the same ledger", lambda: agree("head", "log", "verify"))
