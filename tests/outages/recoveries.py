#!/usr/bin/env python3
"""recoveries.py - what follows `cluster recover`: the pause, the one case, and the machines that return."""

import json
import shlex
from typing import Any

from clusters import PATIENT, address_of, advice, boot, cluster_of, done, invite, join, refused, run, start, status, take
from machines import Machine, Site, wait_for

NOT_DECIDED, IN_DOUBT = 116, 117


def recover(machine: Machine) -> None:
    """Until the service misses the lost machines, the command refuses."""
    wait_for("the recovery", lambda: machine.at_terminal("cluster", "recover", "--reason", "lost", *PATIENT).status == 0)


def case_of(machine: Machine, kind: str) -> Any:
    (found,) = (one for one in machine.ask("pending")["cases"] if one["kind"] == kind)
    return found


def answer_of(case: Any, name: str) -> list[str]:
    (found,) = (one for one in case["answers"] if one["name"] == name)
    assert shlex.split(found["command"])[1:] == found["argv"], found
    return ["the bank shows nothing" if word == "TEXT" else word for word in found["argv"]]


def pay(machine: Machine, key: str) -> int:
    """Each effect is a file whose name begins with the key."""
    return machine.strata(*PATIENT, "once", f"--key={key}", "--", "mktemp", f"{machine.site.home}/{key}.XXXX").status


def effects(site: Site, key: str) -> int:
    return len(list(site.home.glob(f"{key}.????")))


def state(machine: Machine, task: str) -> str:
    return str(machine.ask("show", f"key:{task}")["state"])


def one_guided_step(site: Site) -> None:
    box, laptop = cluster_of(site, "box", "laptop")
    done(laptop.at_terminal("budget", "set", "ads", "10", "EUR"))
    take(box, "deploy")
    laptop.ask("op", "begin", "--key", "begun", "--params", "x")
    commands = {"work": ["work"], "run": ["run"], "jobs": ["work", "--jobs", "2"]}
    for name in commands:
        laptop.ask("add", "a task", "--channel", name, "--key", name)
    box.power_off()
    recover(laptop)

    assert status(laptop)["recovering"] and "strata pending" in advice(laptop)
    assert "cluster    recovering: " in done(laptop.strata("status"))

    script = f'echo >>{site.home}/attempts; exec {laptop.program} once --key "task-$STRATA_TASK" -- true'
    workers = [
        laptop.start(laptop.program, "--agent", name, *command, "-n", "1", "-c", name, "--", "sh", "-c", script)
        for name, command in commands.items()
    ]
    impatient = laptop.strata("--agent", "brief", "work", "--wait", "3s", "--", "sh", "-c", script)
    assert impatient.status == 0 and "the cluster was recovered" in impatient.err, impatient
    assert [pay(laptop, key) for key in ("first", "-second one")] == [IN_DOUBT, IN_DOUBT]

    case = case_of(laptop, "coordinator")
    left = case["evidence"]
    assert left["unstarted_keys"] == ["-second one", "first"] and left["started_keys"] == ["begun"], left
    assert left["frozen_budgets"] == ["ads"] and [one["name"] for one in left["held_locks"]] == ["deploy"], left
    assert pay(laptop, "later") == IN_DOUBT

    answer = answer_of(case, "retry")
    refused(laptop.at_terminal(*answer, "--retry", "begun"), 3, "a machine has begun it")
    assert laptop.ask("op", "show", "first")["state"] == "in_doubt"
    assert not (site.home / "attempts").exists() and all(worker.poll() is None for worker in workers)
    done(laptop.at_terminal(*answer))

    assert not status(laptop)["recovering"] and "cluster    available" in done(laptop.strata("status"))
    assert [pay(laptop, key) for key in ("first", "-second one", "later", "new")] == [0, 0, IN_DOUBT, 0]
    assert laptop.ask("op", "show", "begun")["state"] == "in_doubt"
    assert [worker.wait(120) for worker in workers] == [0, 0, 0]
    assert all(state(laptop, name) == "done" for name in commands)
    assert (site.home / "attempts").read_text() == "\n" * 3


def task_fails_during_recovery(site: Site) -> None:
    box, laptop = cluster_of(site, "box", "laptop")
    laptop.ask("add", "pay", "--key", "pay")
    go, attempts = site.home / "go", site.home / "attempts"
    script = f"echo >>{attempts}; until [ -e {go} ]; do sleep .2; done; exec {laptop.program} once --key bill -- true"
    laptop.start(laptop.program, "--agent", "ann", "work", "--term", "10m", "--", "sh", "-c", script)
    wait_for("the attempt", attempts.exists)
    box.power_off()
    recover(laptop)
    go.touch()
    wait_for("the end of the attempt", lambda: state(laptop, "pay") != "claimed")
    assert state(laptop, "pay") == "ready"

    done(laptop.at_terminal(*answer_of(case_of(laptop, "coordinator"), "retry")))
    wait_for("the second attempt", lambda: state(laptop, "pay") == "done")


def ledger_goes_to_quarantine(site: Site) -> None:
    box, laptop = cluster_of(site, "box", "laptop")
    assert pay(laptop, "known") == 0
    token = laptop.ask("op", "begin", "--key", "ended", "--params", "x")["token"]
    laptop.power_off()
    assert [pay(box, key) for key in ("unknown", "asked", "twice")] == [0, 0, 0]
    box.ask("op", "start", "ended", "--token", str(token))
    box.ask("op", "report", "ended", "--token", str(token), "--result", "sent")
    token = box.ask("op", "begin", "--key", "unfinished", "--params", "x")["token"]
    box.ask("op", "start", "unfinished", "--token", str(token))
    box.power_off()
    boot(laptop)
    recover(laptop)
    assert pay(laptop, "asked") == IN_DOUBT
    clear(laptop)
    assert pay(laptop, "twice") == 0

    box.power_on()
    joined = box.strata("cluster", "join", invite(laptop, "box"), *address_of(box), *PATIENT)
    assert joined.status == 0 and "with 5 operations that the cluster lacks" in joined.err, joined
    case = case_of(box, "quarantine")
    only_there = {one["key"]: (one["state"], one["started_twice"]) for one in case["evidence"]["operations"]}
    assert only_there == {
        "unknown": ("committed", False),
        "asked": ("committed", False),
        "ended": ("committed", False),
        "unfinished": ("in doubt", False),
        "twice": ("committed", True),
    }, only_there
    assert "unknown: committed" in done(box.strata("quarantine", "show", case["subject"]))

    restore = answer_of(case, "restore")
    assert box.strata("--agent", "ann", *restore).status != 0
    assert box.ask(*restore, "--dry-run")["written"] == 4
    assert "4 operations recorded" in done(box.at_terminal(*restore))
    assert [pay(laptop, key) for key in ("unknown", "asked")] == [0, 0]
    assert effects(site, "unknown") == effects(site, "asked") == 1
    assert [laptop.ask("op", "show", key)["state"] for key in ("ended", "unfinished")] == ["committed", "in_doubt"]

    assert [one["key"] for one in case_of(box, "quarantine")["evidence"]["operations"]] == ["twice"]
    done(box.at_terminal(*answer_of(case, "dismiss")))
    assert box.ask("pending")["counts"]["quarantine"] == 0


def clear(machine: Machine) -> None:
    done(machine.at_terminal("coordinator", "clear", "--evidence", "checked"))


def has_stopped(machine: Machine) -> bool:
    return "recovered without this machine" in advice(machine) and not status(machine)["available"]


def assert_decides_nothing(machine: Machine) -> None:
    """An etcd that is slow to start would refuse the key too."""
    assert status(machine)["service"]["etcd_pid"] is None, "the old cluster decides"
    answer = machine.strata("--wait=2s", "once", "--key=pay", "--", "mktemp", f"{machine.site.home}/pay.XXXX")
    assert answer.status == NOT_DECIDED, answer


def old_member_returns(site: Site) -> None:
    desk, laptop = cluster_of(site, "desk", "laptop")
    desk.power_off()
    recover(laptop)
    assert "desk: if it still works" in done(laptop.strata("pending"))
    clear(laptop)
    assert pay(laptop, "pay") == 0

    desk.power_on()
    started = done(desk.strata("cluster", "start", *PATIENT))
    assert_decides_nothing(desk)
    assert f"strata cluster join USER@{laptop.address}" in started and has_stopped(desk), started
    wait_for("the advice", lambda: "desk is back, and has stopped" in advice(laptop))
    refused(desk.at_terminal("cluster", "recover", "--reason", "a guess", *PATIENT), 3, "laptop is in a recovered cluster")

    # It remembers, although no machine can tell it again.
    laptop.power_off()
    desk.power_off()
    desk.power_on()
    done(desk.strata("cluster", "start", *PATIENT))
    assert_decides_nothing(desk)

    boot(laptop)
    join(desk, laptop)
    assert pay(desk, "pay") == 0 and effects(site, "pay") == 1
    wait_for("no advice about it", lambda: "desk is back" not in advice(laptop))


def running_member_is_found(site: Site) -> None:
    """The old member never starts again, and cannot call the recovered one at its new address."""
    desk, laptop = cluster_of(site, "desk", "laptop")
    desk.freeze()
    laptop.power_off()
    laptop.address = site.new_address()
    laptop.power_on()
    done(laptop.strata("cluster", "start", *address_of(laptop), *PATIENT))
    recover(laptop)
    desk.thaw()
    wait_for("the news", lambda: has_stopped(desk))
    assert_decides_nothing(desk)


def can_recognize(machine: Machine, other: Machine) -> bool:
    """News counts only from a machine whose hash is in the stored roster."""
    (roster,) = machine.disk.path.glob(".local/state/strata/cluster/*/roster.json")
    return "recovery_hash" in json.loads(roster.read_text())["machines"].get(other.name, {})


def any_survivor_tells(site: Site) -> None:
    """A start waits only two seconds for an answer, so on a busy machine the news may come with a later request."""
    desk, laptop, pi = (site.add(name) for name in ("desk", "laptop", "pi"))
    start(desk)
    join(laptop, desk)
    join(pi, desk, "--guest")
    wait_for("the guest's entry", lambda: can_recognize(desk, pi) and can_recognize(pi, laptop))
    desk.power_off()
    recover(laptop)
    wait_for("the news", lambda: has_stopped(pi))
    join(pi, laptop)
    laptop.power_off()
    desk.power_on()
    done(desk.strata("cluster", "start", *PATIENT))
    wait_for("the news from the guest", lambda: has_stopped(desk))
    assert "invitation from pi" in advice(desk), advice(desk)
    assert_decides_nothing(desk)


def removed_machine_stops_nothing(site: Site) -> None:
    """It was off when it was removed, so it still has its files."""
    desk, laptop = cluster_of(site, "desk", "laptop")
    laptop.power_off()
    desk.ask("cluster", "leave", "laptop", *PATIENT)
    desk.freeze()
    boot(laptop)
    recover(laptop)
    desk.thaw()
    wait_for("the answer to its news", lambda: "desk is back" in advice(laptop))
    assert "may still be active" in advice(laptop), "a removed machine has stopped the cluster"
    assert pay(desk, "pay") == 0 and not has_stopped(desk)


run(ledger_goes_to_quarantine, old_member_returns, one_guided_step, any_survivor_tells, task_fails_during_recovery,
    running_member_is_found, removed_machine_stops_nothing)
