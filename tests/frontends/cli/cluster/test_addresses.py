#!/usr/bin/env python3
"""After a power cut, all machines have new addresses. The cluster returns with its ledger, and without a recovery."""

import json
from typing import Callable

from clusters import (PATIENT, advice, await_fact, await_members, boot, cluster_of, done, holders, join, private_dir,
                      refused, run, start, status, take)
from machines import Machine, Site, wait_for


def await_addresses_in_etcd(all_of_them: list[Machine]) -> None:
    def entered(machine: Machine) -> bool:
        roster = json.loads((private_dir(machine) / "roster.json").read_text())["machines"]
        return all(roster[one.name].get("member_at") == one.address for one in all_of_them)

    wait_for("the new addresses in etcd", lambda: all(map(entered, all_of_them)))


def power_cut(site: Site, new_address: Callable[[Machine], str]) -> None:
    addresses = [new_address(machine) for machine in site.machines]
    for machine in site.machines:
        machine.power_off()
    for machine, address in zip(site.machines, addresses):
        machine.address = address


def three_with_a_lock(site: Site) -> list[Machine]:
    three = cluster_of(site, "a", "b", "c")
    await_members(*three)
    take(three[0], "before")
    return three


def is_whole_again(three: list[Machine]) -> None:
    for machine in three:
        take(machine, f"after {machine.name}")
        assert holders(machine)["before"] == "a"
    done(three[0].strata("once", "--key", "a recovery would put this in doubt", *PATIENT, "--", "true"))
    await_addresses_in_etcd(three)


def found_by_host_names(site: Site) -> None:
    """Then once more, without names: etcd has kept the new addresses."""
    a, b, c = three = three_with_a_lock(site)
    power_cut(site, lambda _: site.new_address())
    site.announce({"a": a.address, "b.local": b.address})
    for machine in (b, c):
        boot(machine)
    take(c, "with b, found in .local")
    boot(a)
    is_whole_again(three)

    site.announce({})
    power_cut(site, lambda machine: machine.address)
    for machine in (a, c):
        boot(machine)
    take(a, "at the addresses that etcd has")


def found_with_one_address(site: Site) -> None:
    a, b, c = three = three_with_a_lock(site)
    power_cut(site, lambda _: site.new_address())
    for machine in three:
        boot(machine)
    wait_for("the advice", lambda: "cluster start --find HOST" in advice(a))
    refused(a.strata("cluster", "start", "--find", f"{b.address}:7421"), 2, "without a port")
    assert a.ask("cluster", "start", "--find", b.address, *PATIENT)["available"]
    take(b, "with a")
    assert c.ask("cluster", "start", "--find", a.address, *PATIENT)["available"]
    is_whole_again(three)


def addresses_change_hands(site: Site) -> None:
    """Each machine gets the address of the next one. That needs no names."""
    a, b, c = three = three_with_a_lock(site)
    following = {a: b, b: c, c: a}
    power_cut(site, lambda machine: following[machine].address)
    for machine in three:
        boot(machine)
    is_whole_again(three)


def member_missed_a_move(site: Site) -> None:
    """The etcd of c knows an address of a that no list has any more. So the running etcd of a has to dial c."""
    a, b, c = three_with_a_lock(site)
    c.power_off()
    a.move()
    await_addresses_in_etcd([a, b])
    b.power_off()
    c.address = site.new_address()
    site.announce({"a": a.address})
    boot(c)
    take(c, "with a")


def given_addresses_are_given_again(site: Site) -> None:
    """Three workspaces on one computer, with --address."""
    box = site.add("box")
    start(box, "--address", box.address)
    places = {name: ("--dir", str(box.disk.path / name)) for name in ("lap", "pi")}
    for name, place in places.items():
        (box.disk.path / name).mkdir()
        invitation = box.ask("cluster", "invite", name, *PATIENT)["invitation"]
        box.ask(*place, "cluster", "join", invitation, "--address", box.address, *PATIENT)
    wait_for("three members", lambda: [one["role"] for one in status(box)["machines"]] == ["member"] * 3)
    power_cut(site, lambda _: site.new_address())
    boot(box)
    wait_for("the advice", lambda: "cluster start --address NEW" in advice(box))
    for place in (("--dir", "."), *places.values()):
        box.ask(*place, "cluster", "start", "--address", box.address, *PATIENT)
    take(box, "after")


def two_machines_move(site: Site) -> None:
    box, laptop = site.add("box"), site.add("laptop")
    box.ask("init", "--name", "box")
    refused(box.strata("cluster", "start", "--find", laptop.address), 1, "not in a cluster")
    box.ask("cluster", "start", *PATIENT)
    join(laptop, box)
    power_cut(site, lambda _: site.new_address())
    boot(laptop)
    wait_for("the advice", lambda: "box is the only voting member, and is unreachable" in advice(laptop))
    boot(box)
    box.ask("fact", "set", "box", "is", "back")
    site.announce({"box": box.address})
    take(laptop, "after")
    await_fact(laptop, "box", "back")


run(found_by_host_names, found_with_one_address, member_missed_a_move, addresses_change_hands,
    given_addresses_are_given_again, two_machines_move, needs_namespaces=True)
