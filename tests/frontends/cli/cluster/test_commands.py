#!/usr/bin/env python3
"""The commands of `strata cluster`, with real etcd, on one or two machines."""

import json
import re
import sys
from pathlib import Path

from clusters import (PATIENT, add_program, address_of, advice, await_fact, await_members, await_plain_copy, cluster_of,
                      done, holders, invite, join, lock, private_dir, refused, run, start, status, stop_service, take)
from machines import Machine, Site, wait_for


def follows_shifted_clock(machine: Machine) -> bool:
    """A preloaded library shifts the clock, so a static program keeps the true time."""
    linking: str = machine.ask("--version")["linking"]
    return linking != "static"


def ledger_moves_in_and_out(site: Site) -> None:
    box, laptop = site.add("box"), site.add("laptop")
    box.ask("init", "--name", "box")
    task = done(box.strata("add", "paint")).strip()
    first = take(box, "before")
    assert done(box.strata("once", "--key", "pay", "--", "mktemp", "paid.XXXX"))
    entries = box.ask("log", "--ops")["commands"]
    start(box)
    join(laptop, box)
    assert "paint" in done(laptop.strata("next"))
    laptop.ask("done", task)
    done(laptop.strata("once", "--key", "pay", "--", "mktemp", "paid.XXXX"))
    assert not list(laptop.root.glob("paid.*"))
    second = take(laptop, "inside")
    wait_for("the advice", lambda: "box is the only voting member, so it must be on" in advice(laptop))
    roles = r"machine +box .*: member, leader\nmachine +laptop .*: guest"
    wait_for("the roles", lambda: re.search(roles, done(laptop.strata("status"))))

    if follows_shifted_clock(laptop):
        laptop.set_clock(-3600)
        wait_for("the advice", lambda: "the clocks of laptop and" in advice(box))
        laptop.set_clock(0)

    refused(laptop.strata("cluster", "end"), 4, "terminal")
    refused(laptop.at_terminal("cluster", "recover", "--reason", "none"), 3, "needs no recovery")
    laptop.env["XDG_STATE_HOME"] = str(laptop.disk.path / "elsewhere")
    refused(laptop.at_terminal("cluster", "recover", "--reason", "none"), 3, "XDG_STATE_HOME")
    del laptop.env["XDG_STATE_HOME"]
    done(laptop.at_terminal("cluster", "end", *PATIENT))
    for machine in (laptop, box):
        await_plain_copy(machine)
        wait_for("the end of the service", lambda: not machine.processes())
    assert holders(laptop) == {"before": "box", "inside": "laptop"}
    assert first < second < take(laptop, "after")
    assert laptop.ask("log", "--ops")["commands"][: len(entries)] == entries
    assert lock(box, "other").status == 6

    refused(box.strata("cluster", "start"), 6, "is not the coordinator")
    start(laptop)
    join(box, laptop)
    assert holders(box)["after"] == "laptop"


def work_goes_on_through_both_moves(site: Site) -> None:
    box, laptop = site.add("box"), site.add("laptop")
    box.ask("init", "--name", "box")
    until_removed = ("sh", "-c", 'touch "$0"; while [ -e "$0" ]; do sleep 0.2; done; echo sent')
    task = done(box.strata("add", "paint")).strip()
    box.ask("--agent", "ann", "next")
    runs = {name: box.start(box.program, *words.split(), name, *PATIENT, "--", *until_removed, name)
            for words, names in (("lock --ttl 1h", ("short", "long")), ("once --key", ("mail", "pay"))) for name in names}
    wait_for("the commands", lambda: all((box.root / name).exists() for name in runs))
    start(box)
    join(laptop, box)
    assert lock(laptop, "short").status == 5
    assert "paint" not in laptop.strata("next").out
    assert laptop.ask("op", "show", "mail")["state"] == "executing"
    for name in ("short", "mail"):
        (box.root / name).unlink()
        assert runs[name].wait() == 0
    take(laptop, "short")
    assert done(laptop.strata("once", "--key", "mail", *PATIENT, "--", *until_removed, "mail")) == "sent\n"
    assert box.ask("--agent", "ann", "done", task, *PATIENT)["accepted"]

    done(laptop.at_terminal("cluster", "end", *PATIENT))
    assert lock(laptop, "long").status == 5
    refused(laptop.at_terminal("op", "settle", "pay", "--outcome", "retry", "--evidence", "a guess"), 6, "machine-off")


def invitations(site: Site) -> None:
    (box,), desk, other = cluster_of(site, "box"), site.add("desk"), site.add("other")
    refused(box.strata("cluster", "invite", "box"), 1, "already")
    refused(box.strata("cluster", "invite", "../x"), 2, "is not a valid machine name")
    refused(box.run(box.program, "cluster", "invite", "x", env={"CLAUDECODE": "1"}), 4, "needs an operator")
    good = invite(box, "desk")
    refused(desk.strata("cluster", "join", re.sub(r":\w{32}@", f":{'0' * 32}@", good)), 4, "wrong, used")
    refused(desk.strata("cluster", "join", good.replace("desk", "disk")), 4, "wrong, used")
    refused(desk.strata("cluster", "join", good[:-44] + "A" * 43 + "="), 6, "public key")
    for size in range(len("strata://"), len(good), 7):
        refused(desk.strata("cluster", "join", good[:size]), 2, "incomplete")
    if follows_shifted_clock(box):
        box.set_clock(3601)
        refused(desk.strata("cluster", "join", good), 4, "older than an hour")
        early = invite(box, "other")
        box.set_clock(0)
        refused(other.strata("cluster", "join", early), 4, "older than an hour")
    withdrawn = invite(box, "other")
    box.ask("cluster", "leave", "other")
    refused(other.strata("cluster", "join", withdrawn), 4, "wrong, used")
    assert not list(desk.root.iterdir())

    desk.ask("init")
    desk.ask("fact", "set", "desk", "is", "oak")
    refused(desk.strata("cluster", "join", good), 1, "merge-state --adopt")
    wait_for("the advice", lambda: "desk has begun to join" in advice(box))
    (desk.root / ".strata").rename(desk.disk.path / "old")
    desk.ask("cluster", "join", good, *address_of(desk), *PATIENT)
    desk.ask("merge-state", "--adopt", str(desk.disk.path / "old"))
    await_fact(box, "desk", "oak")
    refused(other.strata("cluster", "join", good), 4, "wrong, used")
    assert private_dir(desk).stat().st_mode & 0o077 == 0
    assert not desk.run("grep", "-rl", "PRIVATE KEY", ".").out


def through_ssh(site: Site) -> None:
    """The stand-in for ssh does what sshd does: it gives the line to a shell in the home directory."""
    (box,), desk = cluster_of(site, "box"), site.add("desk")
    add_program(site, "ssh", f'[ "$3" = ann@box ] && cd {box.disk.path} && echo Welcome && HOME=$PWD sh -c "$4"')
    refused(desk.strata("cluster", "join", "ann@box:it's not here"), 6, "USER@HOST:DIR")
    desk.ask("cluster", "join", "ann@box", "--name", "desk", "--guest", *address_of(desk), *PATIENT)
    take(desk, "a")
    wait_for("a cluster that works", lambda: bool(status(desk)["available"]))
    refused(box.strata("cluster", "leave"), 3, "no other machine")
    refused(desk.strata("cluster", "leave", "--force"), 3, "omit --force")
    stop_service(desk)
    assert "is not running here" in advice(desk)
    box.ask("cluster", "leave", "desk", *PATIENT)
    desk.start(desk.program, "serve", "--port", "0")
    await_plain_copy(desk)


def only_member_hands_over(site: Site) -> None:
    laptop, box = cluster_of(site, "laptop", "box")
    take(laptop, "a")
    refused(laptop.strata("cluster", "prefer", "bux"), 1, "no machine bux")
    laptop.ask("cluster", "prefer", "box")
    await_members(box)
    wait_for("a guest", lambda: not (private_dir(laptop) / "data").exists())
    take(laptop, "b")
    box.ask("fact", "set", "word", "is", "last")
    box.ask("cluster", "leave", *PATIENT)
    await_plain_copy(box)
    await_fact(laptop, "word", "last")
    take(laptop, "c")
    assert set(holders(laptop)) == {"a", "b", "c"}


def a_failed_leave_can_be_undone(site: Site) -> None:
    (box,), desk = cluster_of(site, "box"), site.add("desk")
    desk.env["STRATA_ETCD"] = str(add_program(site, "far-etcd", "echo etcd Version: 3.99.0"))
    join(desk, box)
    wait_for("a leave that hangs", lambda: "take over" in box.strata("cluster", "leave", "--wait", "1s").err)
    wait_for("the advice", lambda: "prefer` can keep it" in advice(box) and "it has etcd 3.99.0" in advice(box))
    box.ask("cluster", "prefer", "box", *PATIENT)
    assert "leaving" not in advice(box)


def failed_starts_change_nothing(site: Site) -> None:
    box = site.add("box")
    box.ask("init")
    command = (box.program, "cluster", "start", *address_of(box), *PATIENT)
    missing = box.run(*command, env={"STRATA_ETCD": "no-etcd"})
    refused(missing, 1, "not installed")
    assert "correct STRATA_ETCD" in missing.err
    for version in ("3.4.23", "3.5.15"):
        old = add_program(site, "old-etcd", f"echo etcd Version: {version}")
        refused(box.run(*command, env={"STRATA_ETCD": str(old)}), 1, f"etcd {version} is too old")
    for wrong in ("--address box:80", "--address 0.0.0.0", "--port 65535", "--url box", "--url http://[::1", "--key k"):
        assert box.strata("cluster", "start", *wrong.split()).status == 2, wrong
    holder = f"import socket, time; s = socket.create_server(('{box.address}', 7602)); open('up', 'w'); time.sleep(600)"
    box.start("python3", "-c", holder)
    wait_for("the port's holder", (box.root / "up").exists)
    refused(box.run(*command, "--port", "7602"), 6, "--port")
    refused(box.run(*command, "--port", "7600"), 6, "address already in use")
    await_plain_copy(box)
    add_program(site, "strata-serve", "exit 2")  # as in a build without TLS
    refused(box.run(*command), 1, "libgnutls28-dev")
    take(box, "a")


def existing_etcd(site: Site) -> None:
    server, box, desk = site.add("server"), site.add("box"), site.add("desk")
    url, peer = f"https://{server.address}:7679", f"http://{server.address}:7680"
    make = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out crt -subj /CN=etcd"
    done(server.run(*make.split(), "-addext", f"subjectAltName=IP:{server.address}"))
    server.start(site.env["STRATA_ETCD"], "--cert-file=crt", "--key-file=key", "--bcrypt-cost=4",
                 f"--listen-client-urls={url}", f"--advertise-client-urls={url}", f"--listen-peer-urls={peer}",
                 f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}")
    steps = {"user/add": {"name": "root", "password": "a:b"}, "user/grant": {"user": "root", "role": "root"}}
    for path, body in (*steps.items(), ("enable", None)):
        post = ("curl", "-f", "--cacert", "crt", "-d", json.dumps(body or {}), f"{url}/v3/auth/{path}")
        wait_for(path, lambda: server.run(*post).status == 0)
    box.env["STRATA_ETCD"] = desk.env["STRATA_ETCD"] = "no-etcd"
    box.ask("init", "--name", "box")
    refused(box.strata("cluster", "start", "--url", url, *address_of(box), *PATIENT), 6, "certificate")
    dead = f"https://{server.address}:7678"
    start(box, "--url", f"{dead},{url}/", "--cacert", str(server.root / "crt"), "--login", "root:a:b")
    join(desk, box)
    take(box, "a")
    box.power_off()
    take(desk, "b")
    assert holders(desk) == {"a": "box", "b": "desk"}
    answer = desk.strata("--json", "cluster", "leave", "box", *PATIENT)
    assert not answer.data["locked_out"] and "cannot lock box out of an existing etcd" in answer.err, answer


def old_existing_etcd(site: Site) -> None:
    box = site.add("box")
    box.start(sys.executable, str(Path(__file__).with_name("old_etcd.py")), box.address, "7679")
    url = f"http://{box.address}:7679"
    wait_for("the server", lambda: box.run("curl", "-fd", "{}", url).status == 0)
    box.ask("init", "--name", "box")
    refused(box.strata("cluster", "start", "--url", url, *address_of(box), *PATIENT), 6, "etcd 3.4.23 is too old")
    take(box, "a")


def full_ledger(site: Site) -> None:
    box = site.add("box")
    start(box, "--quota", "1")
    keys = iter(range(1000))

    def fill() -> str:
        box.strata("--wait", "1s", "once", "--key", f"k{next(keys)}", "--", "openssl", "rand", "-base64", "45000")
        return advice(box)

    wait_for("a warning", lambda: "full; run `strata cluster start --quota 2`" in fill())
    wait_for("a full ledger", lambda: "the ledger is full" in fill())
    box.ask("cluster", "start", "--quota", "50", *PATIENT)
    take(box, "a")
    wait_for("no warning", lambda: advice(box) == "")


def copied_or_moved_workspace(site: Site) -> None:
    (box,) = cluster_of(site, "box")
    done(box.run("sh", "-c", "cp -a . ../copy || test -d ../copy/.strata/log"))
    copy = ("--dir", str(box.disk.path / "copy"))
    refused(box.strata(*copy, "cluster", "start"), 3, "this workspace was copied from")
    assert box.strata(*copy, "--wait", "1s", "lock", "acquire", "a").status == 6
    box.ask(*copy, "cluster", "leave", "--force")
    take(box, "a")
    stop_service(box)
    refused(box.strata("cluster", "leave", "--force"), 3, "may still need its data")
    done(box.run("sh", "-c", "cp -a . ../moved && rm -r .strata"))  # as to another disk
    box.root = box.root.with_name("moved")
    (private_dir(box) / "machine.crt").write_text("damaged")
    box.ask("cluster", "start", *PATIENT)
    take(box, "b")
    assert status(box)["service"]["running"]


run(ledger_moves_in_and_out, only_member_hands_over, full_ledger, existing_etcd, work_goes_on_through_both_moves,
    invitations, through_ssh, failed_starts_change_nothing, copied_or_moved_workspace,
    a_failed_leave_can_be_undone, old_existing_etcd)
