#!/usr/bin/env python3
"""A chain that two machines append to their QUEUE.md keeps its order."""

from clusters import cluster_of, done, run
from machines import Machine, Site, wait_for


def append(machine: Machine, line: str) -> None:
    with (machine.root / "QUEUE.md").open("a") as file:
        print(line, file=file)
    done(machine.strata("list"))


def shows(machine: Machine, command: str, text: str) -> bool:
    return text in done(machine.strata(command))


def a_dependant_is_written_before_its_predecessor(site: Site) -> None:
    desk, pi = cluster_of(site, "desk", "pi")
    for machine in desk, pi:
        append(machine, "[seq:141] plan")
        done(machine.strata("view", "add", "queue", "--adopt"))

    append(desk, "[seq:143] [depends:142] deploy")
    wait_for("the dependant", lambda: shows(pi, "blocked", "missing:142"))
    append(pi, "[seq:142] build")
    wait_for("the link", lambda: shows(desk, "blocked", "@pi"))
    assert not shows(desk, "ready", "deploy") and not shows(pi, "ready", "deploy")

    done(pi.strata("done", "key:142"))
    wait_for("the release", lambda: shows(desk, "ready", "deploy"))


run(a_dependant_is_written_before_its_predecessor)
