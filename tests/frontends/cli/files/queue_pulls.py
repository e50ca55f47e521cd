#!/usr/bin/env python3
"""queue_pulls.py - commits and pulls change nothing in the queue of a shared folder.

    STRATA=build/strata tests/frontends/cli/files/queue_pulls.py [FIRST_SEED [SEEDS [STEPS]]]

Two machines edit the queue, sync, commit, push and pull at random. The oracle is the same history without
Git. The machines take turns at each task, so the result does not depend on when records arrive."""

import json
import os
import random
import re
import shlex
import subprocess
import sys
import tempfile

STRATA = os.path.abspath(os.environ["STRATA"])
PULLS = ["--no-rebase", "--rebase"]


class World:
    def __init__(self, top):
        self.top = top
        self.hub = os.path.join(top, "hub")
        os.mkdir(os.path.join(top, "bin"))
        for name in "systemctl", "loginctl":
            os.symlink("/bin/false", os.path.join(top, "bin", name))
        subprocess.run(["git", "init", "-q", "--bare", "-b", "main", "--template=", self.hub], check=True)

        for machine in "ab":
            os.makedirs(os.path.join(top, machine, "ws"))
            with open(os.path.join(top, machine, ".gitconfig"), "w") as config:
                config.write(f"[user]\nname={machine}\nemail={machine}@example.com\n[init]\ndefaultBranch=main\n")
        self.write("a", "# Queue\n\n## Ready\n- [ ] first\n\n## Done\n\n## Notes\nremark\n")
        for machine in "ab":
            share = shlex.join([STRATA, "share", self.hub, "--yes", "--name", machine])
            self.run(machine, "script", "-qec", share, "/dev/null")
        self.sync("aba")

    def run(self, machine, *command, may_fail=False):
        home = os.path.join(self.top, machine)
        environment = {"HOME": home, "PATH": f"{self.top}/bin:{os.environ['PATH']}", "LANG": "C.UTF-8"}
        done = subprocess.run(
            command, cwd=f"{home}/ws", env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True
        )
        assert may_fail or done.returncode == 0, (machine, command, done.stdout, done.stderr)
        return done.stdout

    def read(self, machine):
        with open(os.path.join(self.top, machine, "ws", "QUEUE.md")) as file:
            return file.read()

    def write(self, machine, text):
        with open(os.path.join(self.top, machine, "ws", "QUEUE.md"), "w") as file:
            file.write(text)

    def sync(self, machines):
        for machine in machines:
            self.run(machine, STRATA, "sync")

    def git(self, machine, commits, how, push):
        if commits:
            self.run(machine, "git", "commit", "-qam", "auto", may_fail=True)
        self.run(machine, "git", "pull", "-q", "--no-edit", how, "origin", "main")
        self.run(machine, "git", "push", "-q", push, "origin", "main")

    def outcome(self):
        """Leaves out what depends on when records arrive: numbers, order, and whether a cancelled task has a line."""
        self.sync("aba")
        result = []
        for machine in "ab":
            tasks = json.loads(self.run(machine, STRATA, "list", "--all", "--json"))["data"]
            text = re.sub(r"<!--.*|- \[-\].*|\[seq:.*?\] ", "", self.read(machine))
            entries = re.findall(r"^\S.*(?:\n  .*)*", text, re.M)
            pending = self.run(machine, STRATA, "pending")
            result.append((sorted((task["title"], task["state"]) for task in tasks), sorted(entries), pending))
        return result


def apply_edit(text, kind, name, step):
    task = rf"^- \[.\] (.*{name}\b.*\n)(?:  .*\n)*"
    pattern, replacement = {
        "add": (r"^## Ready\n", rf"\g<0>- [ ] {name}\n  - note of {name} at {step}\n"),
        "wrap": (r"^## Ready\n", rf"\g<0>- [ ] {name}\n  wrapped at {step}\n"),
        "tick": (rf"^- \[ \]( .*{name}\b)", r"- [x]\1"),
        "untick": (rf"^- \[x\]( .*{name}\b)", r"- [ ]\1"),
        "note": (rf"note of {name} at \d+", f"note of {name} at {step}"),
        "delete": (task, ""),
        "remark": (rf"^(?:remark of {name} at \d+\n|\Z)", f"remark of {name} at {step}\n"),
    }[kind]
    return re.sub(pattern, replacement, text, count=1, flags=re.M)


def make_history(seed, steps):
    """An edit is made just after a command, so that both worlds show the same tasks of that machine."""
    dice = random.Random(seed)
    history = []
    tasks = {"a": [], "b": []}
    for step in range(steps):
        machine = dice.choice("ab")
        if not tasks[machine] or dice.random() < 0.25:
            tasks[machine].append(f"{machine}{step}")
            edit = (dice.choice(["add", "add", "wrap"]), tasks[machine][-1])
        else:
            edit = (dice.choice(["tick", "untick", "note", "delete", "remark"]), tasks[machine][-1])
        if edit[0] == "delete":
            tasks[machine].pop()

        # A tick can be taken back only once the ledger has it.
        history += [("sync" if edit[0] == "untick" else "look", machine), ("edit", machine, *edit, step)]

        for actor in dice.sample("ab", dice.choice([1, 1, 2])):
            if dice.random() < 0.7:
                push = dice.choice(["--verify", "--no-verify"])
                history.append(("git", actor, dice.random() < 0.75, dice.choice(PULLS), push))
            if dice.random() < 0.35:
                history.append(("sync", actor))
    return history


def play(history, with_git):
    with tempfile.TemporaryDirectory() as top:
        world = World(top)
        if with_git:
            world.run("a", "git", "commit", "-qam", "first")
            world.run("a", "git", "push", "-q", "origin", "main")
            world.git("b", True, PULLS[0], "--verify")

        for action, machine, *details in history:
            if action == "edit":
                world.write(machine, apply_edit(world.read(machine), *details))
            elif action == "look":
                world.run(machine, STRATA, "list")
            elif action == "sync":
                world.sync(machine)
            elif with_git:
                world.git(machine, *details)
        return world.outcome()


def main(first_seed=1, seeds=1, steps=14):
    for seed in range(first_seed, first_seed + seeds):
        history = make_history(seed, steps)
        expected, found = play(history, False), play(history, True)
        assert found == expected, f"seed {seed}\n{history}\nwithout Git: {expected}\nwith Git:    {found}"


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
