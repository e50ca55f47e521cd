#!/usr/bin/env python3
"""queue_histories.py - a clone without Strata edits the shared queue, with few titles. STRATA is the program.

Machines and jobs import its commits now and then. Each added line must become one task, which follows that line.
Sometimes a machine finishes all tasks, without a commit.
With an odd seed, the queue was at first committed only before it was shared.
"""
import json
import random
import sys
from collections import Counter

from folder_world import COMMIT, QUEUE, World, new_parser, new_world, read_options, report

TITLES = ["backup", "deploy", "rent"]
STEP_COUNT = 14
OPEN, DONE = "- [ ] ", "- [x] "


def share(world: World, is_committed: bool, has_sections: bool) -> None:
    world.write("a", QUEUE, [f"[ ] {title}" for title in TITLES])
    if has_sections:
        world.run("a", f"sed -i -e '2a ## Ready' -e '$G' -e '$a ## Done' {QUEUE}")
    world.run(".", "git init --bare --template= hub")
    world.run("a", f"git init && git remote add origin {world.top}/hub && git add -A")
    world.run("a", "GIT_COMMITTER_DATE='2020-01-01 12:00 +0000' git commit -m first && git push -u origin main")
    world.clone("web")
    world.run("web", "git config user.email web@example.invalid")
    world.clone("b")
    for at in world.machines:
        world.run(at, f"script -qec 'strata share {world.top}/hub --name {at} --yes' /dev/null")
    if is_committed:
        commit_on(world, "a")


def pull_on(world: World, at: str) -> None:
    world.run(at, "git pull --no-rebase && strata sync")


def commit_on(world: World, at: str) -> None:
    pull_on(world, at)
    world.run(at, f"{COMMIT} && git push")
    world.run("web", "git pull")


def edit_on_web(world: World, dice: random.Random, tasks: Counter[tuple[str, str]], only_adds: bool) -> None:
    lines = world.text("web", QUEUE).splitlines()
    places = [i for i, line in enumerate(lines) if line.startswith("- ")]
    place = dice.choice(places)
    title = lines[place].split()[-1]
    is_open = lines[place].startswith(OPEN)
    step = "add" if only_adds else dice.choice(["add", "tick", "remove"])

    if step == "remove" and len(places) > 1:
        del lines[place]
        tasks[title, "ready"] -= is_open
        tasks[title, "cancelled"] += is_open
    elif step == "tick" and is_open:
        lines[place] = lines[place].replace(OPEN, DONE)
        tasks[title, "ready"] -= 1
        tasks[title, "done"] += 1
    elif step == "tick":
        lines[place] = lines[place].replace(DONE, OPEN)
        tasks[title, "done"] -= 1
        tasks[title, "ready"] += 1
    else:
        title = dice.choice(TITLES)
        lines.insert(place + dice.randrange(2), OPEN + title)
        tasks[title, "ready"] += 1

    (world.top / "web" / QUEUE).write_text("\n".join([*lines, ""]))
    world.show(f"web: {lines}")
    world.run("web", "git commit -am web && git push")


def finish_all(world: World, at: str, tasks: Counter[tuple[str, str]]) -> None:
    pull_on(world, at)
    for task in json.loads(world.run(at, "strata list --json").stdout)["data"]:
        world.run(at, f"strata done {task['seq']}")
    world.exchange()
    for title in TITLES:
        tasks[title, "done"] += tasks.pop((title, "ready"), 0)


def check(world: World, at: str, tasks: Counter[tuple[str, str]]) -> None:
    listing = json.loads(world.run(at, "strata list --all --json").stdout)["data"]
    found = Counter((task["title"], task["state"]) for task in listing)
    if found != tasks:
        world.fault(f"tasks: {at} lacks {dict(tasks - found)}, and has {dict(found - tasks)}")


def play(world: World, dice: random.Random) -> None:
    tasks = Counter((title, "ready") for title in TITLES)
    is_web_behind = False  # it shows finished tasks as open
    for step in range(STEP_COUNT):
        edit_on_web(world, dice, tasks, only_adds=is_web_behind)
        importer = dice.choices(["nobody", "pull", "commit", "job", "worker"], [5, 5, 2, 1, 1])[0]
        if importer == "pull":
            pull_on(world, dice.choice(world.machines))
        elif importer == "commit":
            commit_on(world, dice.choice(world.machines))
            is_web_behind = False
        elif importer == "worker":
            finish_all(world, dice.choice(world.machines), tasks)
            is_web_behind = True
        elif importer == "job":
            world.start_job(f"job{step}")
            world.sync(f"job{step}")

    for at in world.machines:
        pull_on(world, at)
    world.exchange()
    for at in world.machines:
        check(world, at, tasks)
    world.check_nothing_pending(world.machines)


def main() -> None:
    parser = new_parser(__doc__, {})
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--count", type=int, default=4, help="the number of seeds")
    options = read_options(parser, {})

    wrong_count = 0
    for seed in range(options.seed, options.seed + options.count):
        with new_world(options, f"seed {seed}") as world:
            share(world, is_committed=seed % 2 == 0, has_sections=seed % 4 >= 2)
            play(world, random.Random(seed))
        report(f"--seed {seed}", world.faults)
        wrong_count += bool(world.faults)
    if wrong_count:
        sys.exit(f"{wrong_count} of {options.count} seeds went wrong")


if __name__ == "__main__":
    main()
