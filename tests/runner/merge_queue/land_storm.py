#!/usr/bin/env python3
"""Two landers are killed at random moments, while a person commits to the target.

    land_storm.py STRATA [on_one_machine | on_a_cluster]

STRATA_STORM_TASKS sets the number of tasks, and STRATA_STORM_SEED the moments. On the cluster, each machine has a
clone, and lands the tasks of both on a hub. Afterwards every task and every commit of the person is on the target
exactly once, and the target has never had both of two files that fail together.
"""

import os
import random
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from clusters import PATIENT, done, join, run, start
from machines import Machine, Site, wait_for

TASKS = int(os.environ.get("STRATA_STORM_TASKS", 8))
SEED = int(os.environ.get("STRATA_STORM_SEED", 1))
CHECK = "test ! -e task0 || test ! -e task1"


def sh(machine: Machine, script: str) -> str:
    return done(machine.run("sh", "-ec", script))


def new_machine(site: Site, name: str) -> Machine:
    machine = site.add(name)
    sh(machine, f"git config --global user.name {name}; git config --global user.email {name}@example.org")
    sh(machine, "git init -q -b main")
    return machine


def hand_in(machine: Machine, number: int) -> str:
    name = f"task{number}"
    task = done(machine.strata("add", name)).strip()
    sh(machine, f"""git worktree add -q --detach ../{name} start; cd ../{name}
        strata claim {task} --wait 150s; touch {name}; git add .; git commit -qm {name}
        strata done {task} --wait 150s; cd ..; git -C main worktree remove {name}""")
    return task


def land_with_kills(machine: Machine, seed: int) -> int:
    """The moments stretch with each kill, so that a slow machine gets through too. Returns the count of kills."""
    moments = random.Random(seed)
    for kills in range(10_000):
        answer = machine.run(machine.program, "land", kill_after_s=moments.uniform(0, 0.1 + kills * 0.01))
        if answer.status == 0:
            return kills
        assert answer.killed, answer
    raise AssertionError("the queue never became empty")


def commit_meanwhile(machine: Machine, script: str, over: threading.Event) -> list[str]:
    """Git refuses a commit or a push while the target moves. The person then does it again."""
    names: list[str] = []
    while not over.is_set() and len(names) < TASKS:
        name = f"person{len(names)}"
        wait_for(name, lambda: machine.run("sh", "-ec", script, "-", name).status == 0)
        names.append(name)
        time.sleep(0.2)
    return names


def storm(landers: list[Machine], person: str, target: str, repository: str) -> None:
    first = landers[0]
    for machine in set(landers):
        done(machine.at_terminal("rules", "--land", target, "--method", "squash", "--check", CHECK))
    tasks = [hand_in(landers[i % 2], i) for i in range(TASKS)]

    def states(machine: Machine) -> list[str]:
        return [machine.strata("--json", "show", task).out for task in tasks]

    for machine in landers:
        wait_for("the queue", lambda: all('"state":"landing"' in one for one in states(machine)))

    over = threading.Event()
    with ThreadPoolExecutor(3) as pool:
        committing = pool.submit(commit_meanwhile, first, person, over)
        try:
            kills = sum(pool.map(land_with_kills, landers, (SEED, -SEED - 1000)))
        finally:
            over.set()
    print(f"# seed {SEED}: {kills} kills, {len(committing.result())} commits of the person")
    assert kills > 0

    ended = {f"task{i}": first.ask("show", task)["state"] for i, task in enumerate(tasks)}
    landed = [name for name, state in ended.items() if state == "done"]
    assert Counter(ended.values()) == {"done": TASKS - 1, "ready": 1}, ended
    assert ("task0" in landed) != ("task1" in landed), ended

    git = f"git -C {repository}"
    subjects = [line.split()[0] for line in sh(first, f"{git} log --format=%s main").splitlines()]
    assert sorted(subjects) == sorted(["start", *landed, *committing.result()]), subjects
    assert sorted(sh(first, f"{git} ls-tree --name-only main").split()) == sorted([*landed, *committing.result()])
    for commit in sh(first, f"{git} reflog --format=%H main").split():
        assert not {"task0", "task1"} <= set(sh(first, f"{git} ls-tree --name-only {commit}").split()), commit


def on_one_machine(site: Site) -> None:
    desk = new_machine(site, "desk")
    sh(desk, "git commit -q --allow-empty -m start; git tag start; strata init")
    storm([desk, desk], 'touch "$1"; git add "$1"; git commit -qm "$1"', "main", ".")
    assert sh(desk, "git status --porcelain") == ""


def on_a_cluster(site: Site) -> None:
    box, laptop = new_machine(site, "box"), new_machine(site, "laptop")
    hub = site.home / "hub"
    start(box)
    join(laptop, box)
    sh(box, f"""git init -q --bare -b main {hub}; git -C {hub} config core.logAllRefUpdates true
        git commit -q --allow-empty -m start; git push -q {hub} main""")
    for machine in (box, laptop):
        sh(machine, f"git remote add origin {hub}; git pull -q origin main; git tag start")
        machine.ask("lock", "list", *PATIENT)

    person = """test -e "$1" || { touch "$1"; git add "$1"; git commit -qm "$1"; }
        git pull -q --rebase origin main; git push -q origin main"""
    storm([box, laptop], person, "origin/main", str(hub))


if __name__ == "__main__":
    run(on_a_cluster, on_one_machine)
