#!/usr/bin/env python3
"""Who votes and who leads, when a person removes or prefers a machine, or starts the cluster anew."""

import signal
from typing import Callable

from clusters import (PATIENT, add_program, address_of, advice, await_members, await_plain_copy, cluster_of, done, join,
                      refused, run, start, status, take)
from machines import Machine, Site, wait_for
from process import Answer


def noted(answer: Answer, words: str) -> None:
    assert answer.status == 0 and words in answer.err, answer


def leave_after(site: Site, silence: Callable[[Machine], object], leaver: str) -> None:
    """The reports still show `lap` as healthy when the leader takes its first step."""
    desk, pi, lap = cluster_of(site, "desk", "pi", "lap")
    desk.ask("cluster", "prefer", "desk", *PATIENT)
    await_members(desk, pi, lap)
    wait_for("desk leads", lambda: bool(status(desk)["leader"] == "desk"))
    silence(lap)
    desk.ask("cluster", "leave", leaver, *PATIENT)
    take(desk, "after the leave")
    await_members(desk)
    if leaver == "lap":
        take(pi, "as a guest")
        wait_for("the advice", lambda: "desk is the only voting member, so it must be on" in advice(pi))


def silent_member_leaves(site: Site) -> None:
    leave_after(site, Machine.freeze, "lap")


def member_with_silent_etcd_leaves(site: Site) -> None:
    leave_after(site, lambda machine: machine.signal(signal.SIGSTOP, "etcd"), "lap")


def healthy_member_leaves_beside_a_silent_one(site: Site) -> None:
    leave_after(site, Machine.freeze, "pi")


def prefer_refuses_what_cannot_lead(site: Site) -> None:
    (box,) = cluster_of(site, "box")
    guest, bare, newer = site.add("guest"), site.add("bare"), site.add("newer")
    bare.env["STRATA_ETCD"] = "no-etcd"
    newer.env["STRATA_ETCD"] = str(add_program(site, "far-etcd", "echo etcd Version: 3.99.0"))
    join(guest, box, "--guest")
    for machine in (bare, newer):
        join(machine, box)
    for machine, why in ((guest, "joined with --guest"), (bare, "etcd is not installed"), (newer, "3.99.0")):
        refused(machine.strata("cluster", "prefer", machine.name, *PATIENT), 3, why)
        wait_for("its report", lambda: all(one["reachable"] for one in status(box)["machines"]))
        refused(box.strata("cluster", "prefer", machine.name, *PATIENT), 3, f"{machine.name} cannot lead")
    assert status(box)["preferred"] is None

    guest.power_off()
    wait_for("its silence", lambda: not status(box)["machines"][1]["reachable"])
    noted(box.strata("cluster", "prefer", "guest", *PATIENT), "guest is unreachable")


def ports(machine: Machine) -> dict[str, int]:
    return {one["name"]: one["port"] for one in status(machine)["machines"]}


def ports_and_preferred_survive_the_end(site: Site) -> None:
    desk, box = site.add("desk"), site.add("box")
    start(desk, "--port", "7500")
    join(box, desk, "--port", "7600")
    desk.ask("cluster", "prefer", "box", *PATIENT)
    await_members(box)
    done(desk.at_terminal("cluster", "end", *PATIENT))
    assert desk.ask("cluster", "start", *address_of(desk), *PATIENT)["preferred"] == "box"  # the old service still runs
    await_plain_copy(box)
    join(box, desk)
    await_members(box)
    assert ports(box) == {"desk": 7500, "box": 7600}

    done(desk.at_terminal("cluster", "end", *PATIENT))
    wait_for("the end of the service", lambda: not desk.processes())
    if site.network.namespaces:
        holder = "import socket, time; s = socket.create_server(('', 7501)); open('up', 'w'); time.sleep(600)"
        desk.start("python3", "-c", holder)
        wait_for("the port's holder", (desk.root / "up").exists)
        noted(desk.strata("cluster", "start", *PATIENT), "had the ports 7500 to 7502")
        assert ports(desk) == {"desk": 7421}


run(silent_member_leaves, member_with_silent_etcd_leaves, healthy_member_leaves_beside_a_silent_one,
    ports_and_preferred_survive_the_end, prefer_refuses_what_cannot_lead)
