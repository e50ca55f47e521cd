#!/usr/bin/env python3
"""Backups of the machines of a cluster. Arguments: STRATA."""

from clusters import await_fact, cluster_of, done, holders, join, lock, run, take
from machines import Site


def restores(site: Site) -> None:
    desk, box = cluster_of(site, "desk", "box")
    file = str(site.home / "backup.tar.gz")
    take(desk, "early")
    for machine in box, desk:  # a guest and a member, while their services run
        name, other = machine.name, box if machine is desk else desk
        machine.ask("backup", file, "--overwrite")
        machine.ask("fact", "set", name, "is", "newer")
        take(machine, f"{name}-before")
        await_fact(other, name, "newer")
        assert machine.ask("restore", file, "--replace")["ledger_kept"]
        await_fact(machine, name, "newer")
        take(machine, f"{name}-after")
        assert f"{name}-before" in holders(machine)

    spare = site.add("spare")  # it has the identity of desk, which still runs
    assert "cluster join" in done(spare.strata("restore", file))
    assert lock(spare, "desk-after").status == 6
    spare.ask("fact", "set", "spare", "is", "restored")
    join(spare, desk, "--guest")
    await_fact(spare, "desk", "newer")
    await_fact(desk, "spare", "restored")
    assert holders(spare)["desk-after"] == "desk"

    for machine in desk, box, spare:
        machine.power_off()
    last = site.add("last")
    done(last.at_terminal("restore", file, "--decide"))
    take(last, "alone")


run(restores)
