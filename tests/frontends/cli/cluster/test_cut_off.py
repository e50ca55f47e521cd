#!/usr/bin/env python3
"""The rules for several machines through the program, with real etcd and real services."""

import signal

from clusters import PATIENT, cluster_of, done, refused, run
from machines import Machine, Site, wait_for

UNTIL_GO = ("sh", "-c", 'echo >>"$0"; until [ -e go ]; do sleep 0.1; done; echo sent')


def await_file(machine: Machine, name: str) -> None:
    wait_for(name, (machine.root / name).exists)


def one_budget(box: Machine, laptop: Machine) -> None:
    box.ask("budget", "set", "ads", "10", "EUR", *PATIENT)
    spends = [one.start(one.program, "spend", "ads", "3", "-k", f"{one.name}{i}", *PATIENT, "--", "true")
              for i in range(4) for one in (box, laptop)]
    assert sorted(one.wait() for one in spends) == [0] * 3 + [114] * 5


def a_dead_holder(box: Machine, laptop: Machine) -> None:
    laptop.start(laptop.program, "lock", "git", "--ttl", "1h", *PATIENT, "--", *UNTIL_GO, "locked")
    await_file(laptop, "locked")
    refused(box.strata("lock", "acquire", "git"), 5, "is held")
    laptop.signal(signal.SIGKILL, "strata")
    laptop.signal(signal.SIGKILL, "sh")
    box.ask("lock", "acquire", "git", *PATIENT)


def cut_off(box: Machine, laptop: Machine) -> None:
    task = done(box.strata("add", "paint")).strip()
    laptop.ask("next", *PATIENT)
    once = laptop.start(laptop.program, "once", "-k", "mail", "--", *UNTIL_GO, "effects")
    holder = laptop.start(laptop.program, "lock", "db", "--ttl", "8s", "--", "sh", "-c", "touch held; exec sleep 600")
    await_file(laptop, "effects")
    await_file(laptop, "held")
    box.freeze()
    (laptop.root / "go").touch()
    assert not laptop.ask("done", task, "--wait", "3s")["accepted"]
    for words in ("status", "prime", "pending", "list", "board", "log", "budget", "agent list", "op list", "fact set a b c"):
        done(laptop.strata(*words.split()))
    assert "does not answer" in laptop.strata("lock", "list").err
    assert laptop.strata("reserve", "check", "a", "--wait", "3s").status == 6
    assert holder.wait() == 113
    box.thaw()
    assert once.wait() == 0
    assert done(box.strata("once", "-k", "mail", *PATIENT, "--", *UNTIL_GO, "effects")) == "sent\n"
    wait_for("the end of the task", lambda: str(box.ask("show", task)["state"]) == "done")


def two_machines(site: Site) -> None:
    box, laptop = cluster_of(site, "box", "laptop")
    for part in (one_budget, a_dead_holder, cut_off):
        part(box, laptop)


run(two_machines)
