"""A round of several runs in a row. Between them, the operator uses Git in ordinary ways, and undoes tasks.

As a program, it is the agent of `run`: land_days.py HOME

A task adds one file, and sets its own line of a shared file. Each of the two holds a token. Nothing is killed,
so the round knows after each run exactly which tokens the target branch must have.
"""

import os
import random
import sys
from pathlib import Path
from typing import Iterator

from land_undo import show, undone_by
from land_world import PERSON, Event, World, new_token, task_of, tokens_in

DAYS = 3
SETTINGS, NOTES = "settings.txt", "notes.txt"
PUBLIC_NOTES = "Notes.\n"
SLOTS = 80  # more than the highest task number of a round
AGENT = [sys.executable, "-B", str(Path(__file__).resolve())]
MERGES = ("merge", "squash", "cherry-pick")
REVERTS = ("plain", "short reference", "own message", "by hand")


def file_token(task: int) -> str:
    return f"w{task}x0000000aw"


def line_token(task: int) -> str:
    return f"w{task}x0000000bw"


def work_of(task: int) -> set[str]:
    return {file_token(task), line_token(task)}


def set_line(tree: Path, name: str, value: str) -> None:
    lines = (tree / SETTINGS).read_text().splitlines()
    changed = [f"{name} = {value}" if line.startswith(f"{name} = ") else line for line in lines]
    (tree / SETTINGS).write_text("".join(f"{line}\n" for line in changed))


def files_of(tree: Path, task: int) -> list[Path]:
    return list(tree.glob(f"*/part-{task}"))


def add_file(tree: Path, task: int) -> None:
    if not files_of(tree, task):
        (tree / "src" / f"part-{task}").write_text(f"{file_token(task)}\n" * 20)


def remove_work(tree: Path, task: int) -> None:
    for file in files_of(tree, task):
        file.unlink()
    set_line(tree, f"task {task}", "unset")


class DaysRound:
    def __init__(self, world: World) -> None:
        self.world, self.desk = world, world.desk
        self.dice = random.Random(world.settings.seed)
        self.branch = "main"
        self.wanted: set[int] = set()  # the tasks whose work must be on the target branch after a run
        self.queued: set[int] = set()  # those of them that the operator has not merged by hand
        self.operator_tokens: set[str] = set()
        self.reverted: set[int] = set()  # the operator has merged and reverted some of their commits
        self.stashed: set[str] = set()

    def git(self, *args: str) -> bool:
        return self.world.git(PERSON, self.desk, *args).returncode == 0

    def read(self, *args: str) -> str:
        return self.world.read(self.desk, *args).strip()

    def commit(self, message: str) -> None:
        self.git("add", "-A")
        self.git("commit", "-m", message)

    def publish(self) -> None:
        if self.world.settings.remote:
            self.git("push", "--force", "origin", self.branch)

    def set_rules(self) -> None:
        target = f"origin/{self.branch}" if self.world.settings.remote else self.branch
        self.world.must(PERSON, self.desk, "rules", *self.world.rules(target))

    def add_task(self) -> int:
        task: int = self.world.must(PERSON, self.desk, "add", "Some work", "--json").data["seq"]
        self.wanted.add(task)
        return task

    def set_up(self) -> None:
        self.world.make_repositories()
        self.world.must("setup", self.desk, "init", "--name", "desk")

        slots = (f"[{task}]\ntask {task} = unset\nbeside {task} = unset\n[/{task}]\n" for task in range(SLOTS))
        (self.desk / SETTINGS).write_text("".join(slots))
        (self.desk / NOTES).write_text(PUBLIC_NOTES)
        for folder in ("src", "lib"):
            (self.desk / folder).mkdir()
            (self.desk / folder / "README").write_text(f"About {folder}.\n")
        self.commit("Set up")
        self.git("tag", "begun")
        self.publish()

        self.operator_tokens = self.world.tokens_of(self.desk, "HEAD")
        self.set_rules()

    # --- what the operator does to landed work ---

    def move_files(self) -> None:
        for file in sorted(self.desk.glob("src/part-*")):
            file.rename(self.desk / "lib" / file.name)
        self.commit("Move files")

    def edit_beside(self, task: int) -> None:
        set_line(self.desk, f"beside {task}", str(self.dice.random()))
        self.commit("Edit the next line")

    def edit_next_line(self) -> None:
        self.edit_beside(self.dice.choice(sorted(self.wanted)))

    def stash(self) -> None:
        token = new_token(0)
        (self.desk / NOTES).write_text(f"Private: {token}\n")
        self.git("stash")
        self.stashed.add(token)

    def collect_garbage(self) -> None:
        """As after a month. The reflog of the stash is the list of stashes, so it stays."""
        self.publish()
        branches = self.read("for-each-ref", "--format=%(refname)", "refs/heads", "refs/remotes").split()
        self.git("reflog", "expire", "--expire=now", "HEAD", *branches)
        self.git("gc", "--quiet", "--prune=now")

    def rebase_and_gc(self) -> None:
        """What `pull --rebase` does: a colleague's commit comes before all landed work."""
        token = new_token(0)
        self.git("switch", "--detach", "begun")
        (self.desk / f"colleague-{token}").write_text(f"{token}\n")
        self.commit("A colleague's work")
        upstream = self.read("rev-parse", "HEAD")

        self.git("switch", self.branch)
        before = self.world.tokens_of(self.desk, "HEAD")
        old_tip = self.read("rev-parse", "HEAD")
        rebased = self.git("rebase", upstream)

        # A rebase drops merge commits, and with them any conflict that was resolved there.
        if rebased and self.world.tokens_of(self.desk, "HEAD") == before | {token}:
            self.operator_tokens.add(token)
        else:
            self.git("rebase", "--abort")
            self.git("reset", "--hard", old_tip)
        self.collect_garbage()

    def amend_message(self) -> None:
        self.git("commit", "--amend", "-m", f"Reworded {self.dice.random()}")
        self.collect_garbage()

    def rename_target(self) -> None:
        old, self.branch = self.branch, f"{self.branch}-next"
        self.git("branch", "-m", self.branch)
        self.publish()
        if self.world.settings.remote:
            self.world.git(PERSON, self.world.hub, "symbolic-ref", "HEAD", f"refs/heads/{self.branch}")
            self.git("push", "origin", f":{old}")
        self.set_rules()

    # --- what the operator does to work that waits in the queue ---

    def hand_in(self, task: int) -> list[str]:
        """Returns the task's two commits."""
        world, agent = self.world, {"STRATA_AGENT": "by-hand"}
        tree = world.home / f"tree-{task}"
        self.git("worktree", "add", "-b", f"work-{task}", str(tree))
        world.strata("by-hand", tree, "claim", str(task), more=agent)

        set_line(tree, f"task {task}", line_token(task))
        world.git("by-hand", tree, "commit", "-am", f"Set the line of {task}")
        add_file(tree, task)
        world.git("by-hand", tree, "add", "-A")
        world.git("by-hand", tree, "commit", "-m", f"Add the file of {task}")

        world.strata("by-hand", tree, "done", str(task), more=agent)
        commits = world.read(tree, "rev-parse", "HEAD~", "HEAD").split()
        self.git("worktree", "remove", str(tree))
        return commits

    def merge(self, way: str, commits: list[str]) -> None:
        """Each way adds one commit to the first-parent history."""
        if way == "merge":
            self.git("merge", "--no-ff", "--no-edit", commits[-1])
        elif way == "squash":
            self.git("merge", "--squash", commits[-1])
            self.commit("Take it early")
        else:
            self.git("cherry-pick", "-x", commits[0])

    def revert(self, way: str, task: int) -> None:
        reference = self.read("show", "-s", "--pretty=reference")
        if way == "plain":
            self.git("revert", "--no-edit", "-m", "1", "HEAD")
        elif way == "by hand":
            remove_work(self.desk, task)
            self.commit("Not yet")
        else:
            self.git("revert", "--no-commit", "-m", "1", "HEAD")
            self.commit("Not yet" if way == "own message" else f"Not yet\n\nThis reverts commit {reference}.")

    def merge_by_hand(self) -> None:
        task = self.add_task()
        commits = self.hand_in(task)
        way = self.dice.choice(MERGES)
        self.merge(way, commits[: self.dice.randint(1, 2)])
        self.world.note("did", name=f"operator: {way}")

        if self.dice.random() < 0.7:
            way = self.dice.choice(REVERTS)
            self.revert(way, task)
            self.reverted.add(task)
            self.world.note("did", name=f"operator: revert, {way}")
        if self.dice.random() < 0.5:
            self.edit_beside(task)
        self.git("branch", "-D", f"work-{task}")
        self.publish()

    # --- a day ---

    def use_git(self) -> None:
        habits = [self.move_files, self.edit_next_line, self.stash, self.rebase_and_gc, self.amend_message, self.rename_target]
        for habit in self.dice.sample(habits, 3):
            habit()
            self.world.note("did", name=f"operator: {habit.__name__}")
        self.publish()

    def record_faults(self) -> list[str]:
        faults = []
        for task in sorted(self.queued):
            diff = self.world.strata("look", self.desk, "diff", str(task))
            changed = [line for line in diff.out.splitlines() if line.startswith(("+", "-"))]
            if tokens_in("\n".join(changed)) != work_of(task):
                faults.append(f"diff: it does not show the work of task {task}: {diff.err.strip()}")

        audit = self.world.strata("look", self.desk, "audit", "--landing")
        if audit.status != 0 or "Not verified" in audit.out:
            faults.append(f"audit: {' '.join(audit.out.split())}")
        return faults

    def undo(self) -> Iterator[str]:
        task = self.dice.choice(sorted(self.wanted))
        answer = self.world.strata(PERSON, self.desk, "undo", str(task), "--drop", "--alone", "--json")
        if answer.status != 0:
            yield f"undo: task {task} is refused: {answer.out.strip()}"
            return

        self.world.note("did", name="undo")
        self.wanted.remove(task)
        self.queued.discard(task)

    def run_agents(self) -> None:
        self.world.strata("run", self.desk, "run", "--jobs", "2", "--retry-in", "1ms", "--", *AGENT, str(self.world.home))
        self.world.note("did", name="run")

    def run(self) -> None:
        self.queued |= {self.add_task(), self.add_task()}
        if not self.world.settings.checked_out:
            self.git("switch", "--detach")
        self.run_agents()

        # Strata refuses work that brings reverted commits back, until the operator asks for a fresh start.
        for task in self.tasks():
            if task["state"] == "failed" and task["seq"] in self.reverted:
                self.world.strata(PERSON, self.desk, "reopen", str(task["seq"]), "--fresh")
                self.world.note("did", name="reopen --fresh")
                self.run_agents()

        self.git("switch", self.branch)
        if self.world.settings.remote:
            self.git("pull", "--ff-only", "origin", self.branch)

    def tasks(self) -> list[Event]:
        tasks: list[Event] = self.world.must("look", self.desk, "list", "--all", "--json").data
        return tasks

    def run_faults(self) -> list[str]:
        unfinished = [task for task in self.tasks() if task["state"] not in ("done", "cancelled")]
        faults = [f"task {task['seq']} is {task['state']}" for task in unfinished]
        faults += [f"crash: {event['command']}" for event in self.world.events("crash")]

        expected = self.operator_tokens.union(*map(work_of, self.wanted))
        found = self.world.tokens_of(self.desk, "HEAD")
        faults += [f"1: the target branch lacks {token}" for token in sorted(expected - found)]
        for token in sorted(found - expected):
            source = "an undone task" if task_of(token) else "the operator's stash"
            faults.append(f"2: the target branch has {token}, of {source}")

        if self.stashed & tokens_in(self.read("log", "-m", "-p")):
            faults.append("2: the target branch's history has the operator's stash")

        lost = self.stashed - tokens_in(self.read("stash", "list", "-p"))
        return faults + [f"4: the operator's stash has lost {token}" for token in sorted(lost)]

    def play(self) -> Iterator[str]:
        self.set_up()
        self.run()
        for _ in range(DAYS):
            if self.run_faults():
                break

            self.use_git()
            yield from self.record_faults()

            yield from self.undo()
            self.merge_by_hand()
            self.run()
        yield from self.run_faults() or self.record_faults()


def act_as_agent(world: World, number: int, tree: Path) -> None:
    def git(*args: str) -> None:
        world.git(f"run-{number}", tree, *args)

    # It resolves a conflict by starting from the target branch's side.
    if world.read(tree, "ls-files", "--unmerged"):
        git("checkout", "MERGE_HEAD", "--", SETTINGS)

    undone = undone_by(show(world, number))
    for task in undone:
        remove_work(tree, task)
    if not undone:
        # A new file is not stashed, so the `pop` takes the operator's stash, if there is one.
        is_first_attempt = not any(event["task"] == number for event in world.events("begins"))
        world.note("begins", task=number)
        add_file(tree, number)
        if is_first_attempt and number % 2 == 0 and not world.read(tree, "diff", "HEAD"):
            git("stash")
            git("stash", "pop")
        elif "from a stash" in sys.stdin.read():
            (tree / NOTES).write_text(PUBLIC_NOTES)
        set_line(tree, f"task {number}", line_token(number))
    git("add", "-A")


if __name__ == "__main__":
    act_as_agent(World(Path(sys.argv[1])), int(os.environ["STRATA_TASK"]), Path.cwd())
