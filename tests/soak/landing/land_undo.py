"""A round in which a person undoes tasks, while `undo`, the lander and `run` are killed.

As a program, it is the agent of `run`: land_undo.py HOME

Each undo begins a new life of its task. The work of one life is a fixed set of tokens, in files of their own
and as lines of one shared file. So the target must have exactly the tokens of the tasks that are done.
"""

import json
import os
import random
import re
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from land_history import History
from land_world import PERSON, Event, World, task_of, tokens_in, tokens_in_files

TASKS = 5
TURNS = 3
SHARED = "list.txt"
AGENT = [sys.executable, "-B", str(Path(__file__).resolve())]


def show(world: World, task: int) -> Event:
    details: Event = world.must("look", world.desk, "show", str(task), "--json").data
    return details


def undone_by(task: Event) -> set[int]:
    return {int(number) for number in re.findall(r"task (\d+): git diff", task["data"] or "")}


def work_of(task: Event) -> list[str]:
    """One token for each commit."""
    life = sum("has undone" in comment["text"] for comment in task["comments"])
    count = 0 if undone_by(task) else 1 + (task["seq"] + life) % 3
    return [f"w{task['seq']}x{life:04x}{index:04x}w" for index in range(count)]


class UndoRound:
    def __init__(self, world: World) -> None:
        self.world, self.desk = world, world.desk
        self.dice = random.Random(world.settings.seed)

    def tasks(self) -> list[Event]:
        tasks: list[Event] = self.world.must("look", self.desk, "list", "--all", "--json").data
        return tasks

    def set_up(self) -> None:
        world = self.world
        world.make_repositories()
        world.must("setup", self.desk, "init", "--name", "desk")
        world.git(PERSON, self.desk, "add", "-A")
        world.git(PERSON, self.desk, "commit", "-m", "Set up")
        if world.settings.remote:
            world.git(PERSON, self.desk, "push", "origin", "main")
        if not world.settings.checked_out:
            world.git(PERSON, self.desk, "switch", "--detach")

        world.must(PERSON, self.desk, "rules", *world.rules(world.target), "--attempts", "20")
        for task in range(1, TASKS + 1):
            after = ["--after", str(self.dice.randrange(1, task))] if task > 1 and self.dice.random() < 0.7 else []
            world.must(PERSON, self.desk, "add", "Some work", *after)

    def maybe_killed(self, who: str, longest_s: float, *args: str) -> None:
        kill_after_s = self.dice.uniform(0.01, longest_s) if self.dice.random() < 0.5 else None
        answer = self.world.strata(who, self.desk, *args, kill_after_s=kill_after_s)
        self.world.note("did", name=f"killed {args[0]}" if answer.killed else args[0])

    def run_command(self) -> list[str]:
        return ["run", "--jobs", "2", "--retry-in", "1ms", "--", *AGENT, str(self.world.home)]

    def undo(self) -> None:
        done = [task["seq"] for task in self.tasks() if task["state"] == "done" and task["seq"] <= TASKS]
        if not done:
            return

        choices = [self.dice.choice(["--again", "--again", "--drop"]), self.dice.choice(["--with-dependents", "--alone"])]
        command = ["undo", str(self.dice.choice(done)), *choices, "--json"]
        self.maybe_killed(PERSON, 0.25, *command)

        # The person may try again, even twice at once, and while a lander works.
        if self.dice.random() < 0.7:
            with ThreadPoolExecutor() as pool:
                for who, words in ((PERSON, command), (PERSON, command), ("lander", ["land"])):
                    pool.submit(self.world.strata, who, self.desk, *words)
        if self.dice.random() < 0.5:
            self.maybe_killed("lander", 0.4, "land")

    def clear_locks(self) -> None:
        """While nothing runs: what Git has left when it was killed together with an agent."""
        for pattern in ("packed-refs.lock", "refs/**/*.lock", "worktrees/*/*.lock"):
            for lock in (self.desk / ".git").glob(pattern):
                lock.unlink(missing_ok=True)

    def finish(self) -> None:
        for task in self.tasks():
            if task["state"] == "undone":
                self.world.must(PERSON, self.desk, "reopen", str(task["seq"]))
        self.clear_locks()
        self.world.strata("run", self.desk, *self.run_command())

    def faults(self) -> list[str]:
        world, history = self.world, History(self.world)
        tasks = [show(world, task["seq"]) for task in self.tasks()]
        faults = [f"crash: {event['command']}" for event in world.events("crash")]
        faults += [f"task {task['seq']} is {task['state']}" for task in tasks if task["state"] not in ("done", "cancelled")]
        faults += [f"task {event['task']} has started without {event['lacks']}" for event in world.events("lacks")]

        expected = {token for task in tasks if task["state"] == "done" for token in work_of(task)}
        in_files = tokens_in(history.read("ls-tree", "--name-only", history.tip))
        in_list = tokens_in(history.read("show", f"{history.tip}:{SHARED}"))
        if in_files != expected:
            faults.append(f"the target's files and the tasks that are done differ in {sorted(in_files ^ expected)}")
        if in_list != expected:
            faults.append(f"the target's list and the tasks that are done differ in {sorted(in_list ^ expected)}")

        checks = [line.split() for line in (world.home / "checks").read_text().splitlines()]
        passed = {words[2] for words in checks if words[2:]}
        for move in history.by_product:
            if history.tree(move.new) not in passed or move.old not in history.commits(move.new):
                faults.append(f"{move} is unchecked, or drops commits")

        audit = world.strata("look", self.desk, "audit", "--landing")
        return faults + ([f"audit: {audit.out}"] if audit.status != 0 or "without the merge queue" in audit.out else [])

    def play(self) -> list[str]:
        self.set_up()
        for _ in range(TURNS):
            self.clear_locks()
            self.maybe_killed("run", 3, *self.run_command())
            self.undo()
        self.finish()
        return self.faults()


def needed_by(world: World, task: Event) -> set[str]:
    """The work of all that comes before the task, unless that was dropped."""
    earlier = [show(world, number) for number in task["depends"]]
    own = {token for other in earlier if other["state"] != "cancelled" for token in work_of(other)}
    return own.union(*(needed_by(world, other) for other in earlier if other["state"] != "cancelled"))


def act_as_agent(world: World, number: int, tree: Path) -> None:
    task = show(world, number)
    undone = undone_by(task)
    if lacks := needed_by(world, task) - tokens_in_files(tree):
        world.note("lacks", task=number, lacks=sorted(lacks))
    world.note("did", name="revert by an agent" if undone else "work")

    def commit_list() -> None:
        """The list names the files. That also decides a conflict in it."""
        tokens = sorted(tokens_in(" ".join(os.listdir(tree))))
        (tree / SHARED).write_text("".join(f"{token}\n" for token in tokens))
        world.git(f"run-{number}", tree, "add", "-A")
        world.git(f"run-{number}", tree, "commit", "-m", f"Work on {number}: {json.dumps(tokens)}")

    for file in tree.glob("work-*"):
        if task_of(file.name.removeprefix("work-")) in undone:
            file.unlink()
    for token in work_of(task):
        (tree / f"work-{token}").write_text(f"{token}\n")
        commit_list()
    commit_list()


if __name__ == "__main__":
    act_as_agent(World(Path(sys.argv[1])), int(os.environ["STRATA_TASK"]), Path.cwd())
