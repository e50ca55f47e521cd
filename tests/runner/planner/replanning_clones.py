#!/usr/bin/env python3
"""replanning_clones.py - replanning.py on two clones, whose ledger is on their remote, and which pull late.

    STRATA=build/strata tests/runner/planner/replanning_clones.py [FIRST_SEED COUNT]

Each edit and each replanning happens on either clone. No clone runs `sync` before or after it plans. Beyond the
properties of replanning.py:

- If the clone that has not pulled plans its old file, no task changes. If it is refused, it is told to pull.
- If it plans after the pull, with another answer of the model, no task changes either.
- No line of a split plan is in two tasks that may be built.
"""
import os
import shlex
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True
import replanning
from replanning import require, words_of

BUILT = ("ready", "waiting", "claimed", "done")


class Clones(replanning.World):
    def git(self, place, *arguments):
        subprocess.run(["git", "-C", place, *arguments], check=True, capture_output=True)

    def clone(self, top, name):
        self.git(top, "clone", "hub", name)
        self.place = top / name
        self.strata("init", "--name", name)

        # A lock that cannot be opened keeps the background process from starting, so only commands send.
        (self.place / ".git/strata/strong/git/background.lock").mkdir(parents=True)
        return self.place

    def begin(self):
        top = self.place
        (top / "config").write_text("[user]\nname = t\nemail = t@example.org\n[init]\ndefaultBranch = main\n")
        os.environ.update(GIT_CONFIG_GLOBAL=str(top / "config"), GIT_CONFIG_NOSYSTEM="1")
        self.git(top, "init", "--bare", "hub")
        first = self.clone(top, "a")
        self.git(first, "commit", "--allow-empty", "-m", "Begin")
        self.git(first, "push", "-u", "origin", "main")

        move = shlex.join([replanning.STRATA, "coordinator", "move", "--to-remote", "origin", "--yes"])
        operator = {name: os.environ[name] for name in ("PATH", "GIT_CONFIG_GLOBAL", "GIT_CONFIG_NOSYSTEM")}
        subprocess.run(["script", "-qec", move, "/dev/null"], cwd=first, check=True, stdin=subprocess.DEVNULL,
                       capture_output=True, env={**operator, "HOME": str(first)})
        self.clones = [first, self.clone(top, "b")]
        self.place = first

    def switch(self):
        self.place = self.clones[1 - self.clones.index(self.place)]
        self.story.append(f"on {self.place.name}:")

    def edit_task(self, tasks):
        if self.random.random() < 0.3:
            self.strata("sync")
            self.switch()
            self.strata("sync")
        super().edit_task(tasks)

    def publish(self, place):
        self.git(place, "add", "PLAN.md")
        self.git(place, "commit", "--allow-empty", "-m", "Plan")
        self.git(place, "push")

    def plan_without_effect(self, tasks, may_be_refused):
        done = self.strata(*self.command("--yes"), may_fail=may_be_refused)
        require(done.returncode == 0 or (done.returncode == 3 and "git pull" in done.stderr),
                f"the advice is not to pull: {done.stderr}")
        require(self.tasks() == tasks, f"the clone {self.place.name} has changed a task")

    def check_built_once(self, tasks):
        built = [word for task in tasks.values() if task["state"] in BUILT for word in words_of(task["data"])]
        require(self.mode != "plan" or len(built) == len(set(built)), f"a line is in two tasks: {sorted(built)}")

    def replan(self, before):
        if before:
            self.strata("sync")  # sends the users' edits
        if before and self.random.random() < 0.5:
            self.switch()
        self.git(self.place, "pull")
        after = super().replan(before)
        self.check_built_once(after)

        planner = self.place
        pushes_late = self.random.random() < 0.5
        if not pushes_late:
            self.publish(planner)
        self.switch()
        if (self.place / "PLAN.md").exists():
            self.plan_without_effect(after, may_be_refused=True)
        if pushes_late:
            self.publish(planner)

        if not (self.place / "PLAN.md").exists() or self.random.random() < 0.6:
            self.git(self.place, "pull")
            if self.mode == "plan":
                shutil.copy(planner / "answer", self.place)
            self.plan_without_effect(after, may_be_refused=False)
        return after


if __name__ == "__main__":
    sys.exit(replanning.main(Clones, seeds=(4, 2)))
