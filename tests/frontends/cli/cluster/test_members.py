#!/usr/bin/env python3
"""Members that come, go, restart, and return from a backup. docs/concepts/cluster.md promises each outcome."""

import json
import shutil
import signal
from pathlib import Path

from clusters import (PATIENT, add_program, advice, await_fact, await_members, await_plain_copy, boot, cluster_of, done,
                      holders, invite, join, lock, members, private_dir, refused, run, status, stop_service, take)
from machines import Machine, Site, wait_for


def await_new(machine: Machine, process: str, old: int) -> None:
    wait_for(f"a new {process}", lambda: status(machine)["service"][process] not in (None, old))


def await_leader(machine: Machine, name: str) -> None:
    wait_for(f"{name} leads", lambda: bool(status(machine)["leader"] == name))


def guests_of(machine: Machine) -> set[str]:
    return {one["name"] for one in status(machine)["machines"] if one["role"] == "guest"}


def growth_and_leader(site: Site) -> None:
    a, b, c, d = cluster_of(site, "a", "b", "c", "d")
    wait_for("three members", lambda: len(members(a)) == 3)
    e = site.add("e")
    join(e, d)
    await_members(a, b, c, d, e)
    b.ask("cluster", "prefer", "c", *PATIENT)
    await_leader(a, "c")
    c.power_off()
    e.power_off()
    take(a, "without two")
    wait_for("the advice", lambda: "e is unreachable" in advice(a))
    boot(c)
    await_leader(a, "c")
    a.ask("cluster", "leave", "e", *PATIENT)
    # The seat goes from whichever member answers late, so any but the leader may become the guest.
    (name,) = wait_for("a guest", lambda: guests_of(c) - {"e"})
    guest = {"a": a, "b": b, "d": d}[name]
    await_members(*(one for one in (a, b, c, d) if one is not guest))
    take(guest, "as a guest")
    c.ask("cluster", "leave", *PATIENT)
    await_members(a, b, d)
    boot(e)
    await_plain_copy(e)
    wait_for("both locks", lambda: holders(b) == {"without two": "a", "as a guest": guest.name})


def etcd_ends_with_a_killed_service(site: Site) -> None:
    """etcd may never finish after SIGTERM, and the next one would wait for it. A stopped one behaves alike."""
    (box,) = cluster_of(site, "box")
    assert len(box.signal(signal.SIGSTOP, "etcd")) == 1
    box.signal(signal.SIGSTOP, "strata-serve")  # or it could end etcd itself
    box.signal(signal.SIGKILL, "strata-serve")
    # A dying service still holds its lock, and `cluster start` would take it for a running one.
    wait_for("the end of the service and of its etcd", lambda: not box.processes())
    box.ask("cluster", "start", *PATIENT)
    take(box, "a")


def restarts_and_updates(site: Site) -> None:
    real = site.env["STRATA_ETCD"]
    script = f'[ "$1" = --version ] || [ ! -e "$HOME/broken" ] || exit 1\nexec {real} "$@"'
    site.env["STRATA_ETCD"] = str(add_program(site, "etcd", script))
    a, b, c = three = cluster_of(site, "a", "b", "c")
    await_members(a, b, c)
    (b.disk.path / "broken").touch()
    b.signal(signal.SIGSTOP, "etcd")
    wait_for("the advice", lambda: "the etcd of b is not participating" in advice(a))
    take(b, "past a member that hangs")
    wait_for("b knows that it can claim", lambda: bool(status(b)["available"]))
    b.signal(signal.SIGKILL, "etcd")
    wait_for("the advice", lambda: "on b, etcd keeps exiting" in advice(a))
    take(b, "through another member")

    before = {one: status(one)["service"] for one in three}
    add_program(site, "etcd", script + " # updated")
    (b.disk.path / "broken").unlink()
    for one in three:
        await_new(one, "etcd_pid", before[one]["etcd_pid"])

    server = site.home / "bin/strata-serve"
    Path(shutil.copy(server, site.home / "new")).rename(server)
    for one in three:
        await_new(one, "cluster_pid", before[one]["cluster_pid"])
        assert Path(f"/proc/{before[one]['pid']}/exe").samefile(server)
    await_members(a, b, c)
    if site.network.namespaces:
        c.move()
        wait_for("the new address", lambda: bool(status(a)["machines"][2]["address"] == c.address))
        wait_for("c is healthy", lambda: c.address + ":7423" in member_list(a))
    b.power_off()
    take(c, "with a and c")


def member_list(machine: Machine) -> str:
    socket = ".strata/cluster/member.sock"
    return machine.run("curl", "--unix-socket", socket, "-d", "{}", "http://localhost/v3/cluster/member/list").out


def seat_and_mark(machine: Machine) -> tuple[str, int]:
    seat, mark = (private_dir(machine) / "data/seat").read_text().split()[:2]
    return str(int(seat, 16)), int(mark, 16)


def files_of(machine: Machine) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in machine.disk.path.rglob("*") if path.is_file()}


def roll_back(machine: Machine, backup: dict[Path, bytes]) -> None:
    """In place, as a snapshot of the disk does: the files keep their inodes."""
    for path in files_of(machine).keys() - backup.keys():
        path.unlink()
    for path, content in backup.items():
        path.write_bytes(content)


def must_not_vote(machine: Machine) -> None:
    def noticed() -> bool:
        assert status(machine)["service"]["etcd_pid"] is None, "the old data votes"
        return f"the data of {machine.name} was copied, restored or lost" in advice(machine)

    wait_for("the refusal", noticed)


def restored_member(site: Site) -> None:
    """Only a and c have the lock. With the vote of c's backup, b would hand it out again."""
    a, b, c = cluster_of(site, "a", "b", "c")
    await_members(a, b, c)
    c.freeze()
    backup, (seat, mark) = files_of(c), seat_and_mark(c)
    c.thaw()
    c.ask("fact", "set", "news", "is", "late")
    await_fact(b, "news", "late")
    wait_for("a later mark", lambda: bool(json.loads((private_dir(b) / "marks.json").read_text()).get(seat, 0) > mark))
    b.power_off()
    take(a, "deploy")
    a.power_off()
    c.power_off()
    roll_back(c, backup)
    boot(b)
    boot(c)
    must_not_vote(c)
    assert lock(b, "deploy").status in (6, 7)
    boot(a)
    await_new(c, "etcd_pid", 0)
    await_members(a, b, c)
    assert seat_and_mark(c)[0] != seat
    a.power_off()
    take(c, "with b and c")
    assert holders(c)["deploy"] == "a"
    await_fact(c, "news", "late")


def restored_only_member(site: Site) -> None:
    """No other machine knows a mark, so only the files can show the restore."""
    (box,) = cluster_of(site, "box")
    old = take(box, "old")
    stop_service(box)
    done(box.run("sh", "-c", "cd; cp -a .local backup && rm -r .local && mv backup .local"))
    box.start(box.program, "serve", "--port", "0")
    must_not_vote(box)
    wait_for("the advice", lambda: "cluster recover" in advice(box))
    broken = add_program(site, "gzip", "exit 1")
    assert box.at_terminal("cluster", "recover", "--reason", "interrupted", *PATIENT).status != 0
    broken.unlink()
    assert not box.ask("cluster", "start", *PATIENT)["available"]
    wait_for("the advice", lambda: "`strata cluster recover` was interrupted" in advice(box))
    done(box.at_terminal("cluster", "recover", "--reason", "restored", *PATIENT))
    assert take(box, "new") > old
    assert private_dir(box), "only the new keys are left"


def declared_restore(site: Site) -> None:
    """Nothing shows the rollback of the only machine. Without the doubt, it would pay again."""
    (box,) = cluster_of(site, "box")
    pay = ("once", "--key", "pay", *PATIENT, "--", "true")
    box.freeze()
    backup = files_of(box)
    box.thaw()
    done(box.strata(*pay))
    box.power_off()
    roll_back(box, backup)
    box.power_on()
    assert "does not vote" in done(box.strata("restored"))
    box.start(box.program, "serve", "--port", "0")
    must_not_vote(box)
    done(box.at_terminal("cluster", "recover", "--reason", "restored", *PATIENT))
    refused(box.strata(*pay), 117, "outcome unknown")


def cloned_machine(site: Site) -> None:
    (box,), clone = cluster_of(site, "box"), site.add("clone")
    box.freeze()
    done(clone.run("cp", "-a", f"{box.disk.path}/.", ".."))
    box.thaw()
    config = private_dir(clone) / "config.json"  # a real clone has the same path
    config.write_text(config.read_text().replace(str(box.root), str(clone.root)))
    refused(clone.strata("cluster", "start", *PATIENT), 6, "this machine is a copy of box")
    refused(clone.at_terminal("cluster", "recover", "--reason", "a guess"), 6, "may still work")
    clone.ask("cluster", "leave", "--force")
    join(clone, box)
    box.start(box.program, "--agent", "box", "lock", "held", "--", "sleep", "600")
    wait_for("the lock", lambda: holders(clone))
    assert lock(clone, "held").status == 5


def both_lost_their_peers(site: Site) -> None:
    a, b, c = cluster_of(site, "a", "b", "c")
    await_members(a, b, c)
    pay = ("once", "--key", "pay", "--", "mktemp", f"{site.home}/paid.XXXX")
    done(c.strata(*pay))
    old = take(a, "old")
    wait_for("the lock on b", lambda: holders(b) == {"old": "a"})
    for one in (a, b, c):
        one.power_off()
    for one in (b, a):  # each is alone, and a person wrongly recovers both
        boot(one)
        wait_for("the advice", lambda: "no quorum: 1 of 3" in advice(one))
        assert one.strata("--wait", "1s", "lock", "acquire", "refused").status in (6, 7)
        one.ask("fact", "set", one.name, "is", "alone")
        done(one.at_terminal("cluster", "recover", "--reason", "flood", *PATIENT))
        assert take(one, f"of {one.name}") > old
        done(one.strata(*pay))
        refused(one.strata("once", "--key", "unknown", "--", "true"), 117, "outcome unknown")
        one.power_off()
    for one in (a, b, c):
        boot(one)
    wait_for("c is locked out", lambda: "recovered without this machine" in advice(c))
    await_members(a)
    await_members(b)
    wait_for("the warning", lambda: "b is in another recovery" in advice(a))
    join(b, a)
    join(c, b)
    for one in (a, b, c):
        take(one, f"again {one.name}")
        assert "of a" in holders(one) and "of b" not in holders(one)
        await_fact(one, "a", "alone")
        await_fact(one, "b", "alone")
    assert len(list(site.home.glob("paid.*"))) == 1


def guest_lags(site: Site) -> None:
    (box,), near, far = cluster_of(site, "box"), site.add("near"), site.add("far")
    far.env["STRATA_ETCD"] = "no-etcd"
    join(near, box)
    join(far, box)
    wait_for("the advice", lambda: "on far, etcd is not installed" in advice(box))
    assert members(box) == {"box"}
    if site.network.namespaces:
        site.network.cut(box.address, far.address)
        take(box, "a")
        wait_for("the lag", lambda: "guest, 1 entry behind" in near.strata("status").out)
        refused(far.at_terminal("cluster", "recover", "--reason", "alone"), 3, "still works")
        site.network.heal()
        wait_for("no lag", lambda: "behind" not in near.strata("status").out)


def recovery_refusal(machine: Machine) -> str:
    answer = machine.at_terminal("cluster", "recover", "--reason", "a guess")
    assert answer.status == 3, answer
    return answer.err


def guest_recovers(site: Site) -> None:
    box, laptop = cluster_of(site, "box", "laptop")
    old = take(laptop, "old")
    box.signal(signal.SIGSTOP, "etcd")
    wait_for("the refusal", lambda: "is still running" in recovery_refusal(laptop))
    box.power_off()
    wait_for("the advice", lambda: "box is the only voting member, and is unreachable" in advice(laptop))
    done(laptop.at_terminal("cluster", "recover", "--reason", "the box burnt", *PATIENT))
    assert take(laptop, "new") > old
    await_leader(laptop, "laptop")
    laptop.freeze()  # so box hears nothing of the recovery
    boot(box)
    await_members(box)
    box.ask("cluster", "leave", "laptop", *PATIENT)
    laptop.thaw()
    refused(laptop.strata("cluster", "join", invite(box, "laptop")), 3, "outdated")
    join(box, laptop)
    assert holders(box)["new"] == "laptop"


run(growth_and_leader, both_lost_their_peers, restarts_and_updates, restored_member, guest_recovers,
    restored_only_member, declared_restore, guest_lags, cloned_machine,
    etcd_ends_with_a_killed_service)
