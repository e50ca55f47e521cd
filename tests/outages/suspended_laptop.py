"""The leader, a laptop, sleeps for an hour in the middle of its work. Usage: ... STRATA

The hour is a jump of every machine's clocks. etcd keeps the true time, so the test itself ends the
lease of a minute, after which a machine counts as gone.
"""

import json
import sys
from base64 import b64decode
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "soak"))

import formation
from machines import Machine, Site, prepare, wait_for
from process import CONFLICT, UNKNOWN

HOUR_S = 3600
WRAPPED = 110  # what `once` and `lock` add to their own exit statuses
SEND = 'echo sent >>"$0/effects"; until [ -e "$0/awake" ]; do sleep 0.5; done; echo receipt'


def pass_an_hour(machine: Machine) -> None:
    machine.set_clock(HOUR_S)
    machine.thaw(slept_s=HOUR_S)


def ask_etcd(member: Machine, path: str, **request: object) -> Any:
    curl = ("curl", "-sf", "--unix-socket", ".strata/cluster/member.sock", "-d", json.dumps(request))
    return json.loads(wait_for(path, lambda: member.run(*curl, f"http://localhost/v3/{path}").out))


def presence_of(machine: Machine) -> str:
    """The lease of the key that announces the machine; "" before that."""
    pairs = ask_etcd(machine, "kv/range", key="AA==", range_end="AA==")["kvs"]  # all keys
    name = machine.name.encode()
    return "".join(pair.get("lease", "") for pair in pairs if b64decode(pair["value"]).endswith(name))


def succeeds(machine: Machine, *args: str) -> None:
    wait_for(f"{args} on {machine.name}", lambda: machine.strata(*args).status == 0)


def play(site: Site, laptop: Machine, desk: Machine, box: Machine) -> None:
    once = ("once", "--key=mail", "--", "sh", "-c", SEND, str(site.home))
    laptop.ask("add", "write the report")
    claim = laptop.ask("--agent=ann", "claim", "1")["token"]
    sender = laptop.start(laptop.program, *once)
    deploy = "touch begun; exec sleep 600"
    deployer = laptop.start(laptop.program, "lock", "deploy", "--", "sh", "-c", deploy)
    for path in (laptop.root / "begun", site.home / "effects"):
        wait_for(path.name, path.exists)
    lock = next(lock["token"] for lock in laptop.ask("lock", "list") if lock["name"] == "deploy")
    formation.wait_until_equal(site.machines)
    presence = wait_for("its announcement", lambda: presence_of(laptop))
    assert ask_etcd(desk, "lease/timetolive", ID=presence)["grantedTTL"] == "60"

    laptop.freeze()
    if site.network.namespaces:
        site.network.isolate(laptop.address)
    formation.wait_for_ledger(desk)
    assert desk.strata("--agent=bob", "claim", "1").status != 0, "a claim ended early"
    for machine in (desk, box):
        pass_an_hour(machine)
    succeeds(desk, "--agent=bob", "claim", "1")
    succeeds(box, "lock", "acquire", "deploy")
    box.ask("fact", "set", "api", "port", "9090")
    assert desk.ask("op", "show", "mail")["state"] == "executing"
    ask_etcd(desk, "lease/revoke", ID=presence)
    wait_for("a doubt", lambda: bool(desk.ask("op", "show", "mail")["state"] == "in_doubt"))
    assert desk.strata(*once).status == WRAPPED + UNKNOWN

    pass_an_hour(laptop)  # it wakes before its network does
    assert laptop.strata("fence", "deploy", str(lock)).status != 0
    assert wait_for("the command under the lock ends", deployer.poll) == WRAPPED + CONFLICT
    laptop.ask("fact", "set", "laptop", "state", "awake")
    site.network.heal()
    formation.wait_until_whole(site.machines)
    assert laptop.strata("--agent=ann", "done", "1", f"--token={claim}").status == CONFLICT
    desk.ask("--agent=bob", "done", "1", "--result", "by bob")
    (site.home / "awake").touch()
    wait_for("the late report", lambda: sender.poll() == 0)

    formation.wait_until_equal(site.machines)
    for machine in site.machines:
        assert machine.ask("fact", "get", "api", "port")["value"] == "9090"
        assert machine.ask("fact", "get", "laptop", "state")["value"] == "awake"
        assert machine.ask("show", "1")["result"] == "by bob"
        assert machine.strata(*once).out == "receipt\n"
    assert (site.home / "effects").read_text() == "sent\n"


def main() -> None:
    prepare()
    with Site(sys.argv[1]) as site:
        laptop, desk, box = (site.add(name) for name in ("laptop", "desk", "box"))
        laptop.ask("init", "--name", "laptop")
        formation.form(site.machines)
        play(site, laptop, desk, box)


if __name__ == "__main__":
    main()
