#!/usr/bin/env python3
"""several_storm.py - runs tasks on three repositories, and kills each run at a later Git command of a landing.

Each round adds two tasks, which change some repositories at random. They conflict, and some fail the check once or always.
The user commits and runs `git gc` before the run, and between the kill and the next run. At the end, each done task
must be in each of its repositories exactly once, no other task in any, and each commit of the user still there.
"""
import argparse
import json
import os
import random
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

BRANCHES = {"lib": "main", "api": "master", "web": "main"}
RUN_SECONDS_MAX = 300

# $TOP/plans/N has the task's kind and repositories. Each attempt writes the same files.
AGENT = """
read -r kind repositories <"$TOP/plans/$STRATA_TASK"
for name in $repositories; do
    echo "$STRATA_TASK" >"$name/task-$STRATA_TASK"
    echo "$STRATA_TASK" >"$name/latest"
    rm -f "$name/broken"
done
if [ "$kind" = hopeless ] || { [ "$kind" = clumsy ] && mkdir "$TOP/plans/$STRATA_TASK.tried"; }; then
    echo "$$" >"$name/broken"
fi
"""
# Counting begins with the first check of a task that passes.
CHECK = 'if ls */broken; then exit 1; fi; [ -z "$STRATA_TASK" ] || [ ! -e "$TOP/armed" ] || touch "$TOP/counting"'
COUNTING_GIT = """#!/bin/sh
{git} "$@"
status=$?
if [ -e "$TOP/counting" ] && [ "${{GIT_EDITOR:-}}" = : ]; then
    echo >>"$TOP/count"
    if [ "$(wc -l <"$TOP/count")" -ge "$(cat "$TOP/armed")" ]; then
        touch "$TOP/due"
        sleep 60
    fi
fi
exit $status
"""


class Shop:
    def __init__(self, top: Path, strata: str, dice: random.Random) -> None:
        self.top, self.strata, self.dice = top, strata, dice
        self.plans: dict[int, list[str]] = {}
        self.hopeless: set[int] = set()
        self.own_files: list[tuple[str, str]] = []
        self.env = {"PATH": f"{top}/bin:{os.environ['PATH']}", "HOME": str(top), "TOP": str(top), "GIT_CONFIG_NOSYSTEM": "1"}
        self.env |= {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}

        for folder in ("bin", "plans", "shop"):
            (top / folder).mkdir()
        (top / ".gitconfig").write_text("[user]\nname = ann\nemail = ann@example.invalid\n")
        (top / "bin/git").write_text(COUNTING_GIT.format(git=shutil.which("git")))
        (top / "bin/git").chmod(0o755)
        for name, branch in BRANCHES.items():
            self.do("git", "init", "-b", branch, name)
            (top / "shop" / name / "latest").write_text("0\n")
            self.do("git", "-C", name, "add", "latest")
            self.do("git", "-C", name, "commit", "-m", "Begin")

        self.do(strata, "init")
        target = ",".join(f"{name}:{branch}" for name, branch in BRANCHES.items())
        self.do("script", "-qec", shlex.join([strata, "rules", "--land", target, "--check", CHECK]), "/dev/null")

    def attempt(self, *command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, cwd=self.top / "shop", env=self.env, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=RUN_SECONDS_MAX)

    def do(self, *command: str) -> str:
        done = self.attempt(*command)
        if done.returncode:
            sys.exit(f"{shlex.join(command)}: {done.stdout}{done.stderr}")
        return done.stdout

    def add_task(self, kind: str, repositories: list[str]) -> None:
        number = json.loads(self.do(self.strata, "add", f"Task {len(self.plans) + 1}", "--json"))["data"]["seq"]
        self.plans[number] = repositories
        if kind == "hopeless":
            self.hopeless.add(number)
        (self.top / "plans" / str(number)).write_text(f"{kind} {' '.join(repositories)}\n")

    def act_as_user(self) -> None:
        """A lock of a killed Git may refuse the commit. Then the user gives it up."""
        name = self.dice.choice(list(BRANCHES))
        file = f"own-{self.dice.getrandbits(32):08x}"
        if self.dice.random() < 0.5:
            (self.top / "shop" / name / file).write_text("mine\n")
            self.attempt("git", "-C", name, "add", file)
            if self.attempt("git", "-C", name, "commit", "-m", "Mine", file).returncode == 0:
                self.own_files.append((name, file))
        if self.dice.random() < 0.3:
            self.attempt("git", "-C", name, "gc", "--prune=now")

    def run_command(self) -> list[str]:
        return [self.strata, "run", "--jobs", "2", "--retry-in", "1s", "--", "sh", "-c", AGENT]

    def own_processes(self) -> list[int]:
        mark = f"TOP={self.top}".encode()
        found = []
        for environment in Path("/proc").glob("[0-9]*/environ"):
            try:
                if mark in environment.read_bytes().split(b"\0"):
                    found.append(int(environment.parent.name))
            except OSError:
                continue
        return found

    def kill_all(self) -> None:
        while processes := self.own_processes():
            for how in (signal.SIGSTOP, signal.SIGKILL):
                for process in processes:
                    try:
                        os.kill(process, how)
                    except ProcessLookupError:
                        continue

    def run_until(self, command_count: int) -> bool:
        """Returns whether the task that was checked first had not landed by then."""
        (self.top / "armed").write_text(f"{command_count}\n")
        run = subprocess.Popen(self.run_command(), cwd=self.top / "shop", env=self.env, stdin=subprocess.DEVNULL,
                               stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        done_before = len(self.tasks_in("done"))
        while not (self.top / "due").exists() and run.poll() is None:
            try:
                run.wait(0.02)
            except subprocess.TimeoutExpired:
                continue

        self.kill_all()
        run.wait()
        for mark in ("armed", "counting", "count", "due"):
            (self.top / mark).unlink(missing_ok=True)
        return len(self.tasks_in("done")) == done_before

    def tasks_in(self, state: str) -> set[int]:
        answer = json.loads(self.do(self.strata, "list", "--all", "--limit", "0", "--json"))
        return {task["seq"] for task in answer["data"] if task["state"] == state}

    def faults(self) -> list[str]:
        done = self.tasks_in("done")
        faults = [f"task {number} is not done" for number in set(self.plans) - self.hopeless - done]
        faults += [f"task {number} is done without passing" for number in self.hopeless & done]
        for name, branch in BRANCHES.items():
            subjects = self.do("git", "-C", name, "log", "--format=%s", branch).splitlines()
            files = self.do("git", "-C", name, "ls-tree", "--name-only", branch).split()
            for place, (number, repositories) in enumerate(self.plans.items(), 1):
                wanted = int(number in done and name in repositories)
                found = (subjects.count(f"Task {place}"), files.count(f"task-{number}"))
                if found != (wanted, wanted):
                    faults.append(f"{name} has {found} commits and files of task {number}, not {wanted}")

            faults += [f"{name} has lost {file}" for where, file in self.own_files if where == name and file not in files]
            changes = [line for line in self.do("git", "-C", name, "status", "--short").splitlines() if "own-" not in line]
            faults += [f"the checkout of {name} has not followed: {line}" for line in changes]
        return faults


def play(shop: Shop, step: int) -> None:
    command_count = shop.dice.randint(1, step)
    is_landing_longer = True
    while is_landing_longer:
        shop.add_task("good", list(BRANCHES))
        kind = shop.dice.choice(["good", "good", "clumsy", "hopeless"])
        shop.add_task(kind, shop.dice.sample(list(BRANCHES), shop.dice.randint(2, 3)))
        shop.act_as_user()
        is_landing_longer = shop.run_until(command_count)
        shop.act_as_user()

        said = shop.attempt(*shop.run_command())
        if faults := shop.faults():
            pending = shop.do(shop.strata, "pending")
            sys.exit("\n".join([said.stdout + said.stderr + pending, f"after a kill at Git command {command_count}:", *faults]))
        print(f"ok after a kill at Git command {command_count}", flush=True)
        command_count += step


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--every", type=int, default=1, metavar="N", help="kill only at every N-th Git command")
    options = parser.parse_args()

    with tempfile.TemporaryDirectory(prefix="strata-several-") as top:
        shop = Shop(Path(top).resolve(), os.path.abspath(options.strata), random.Random(options.seed))
        try:
            play(shop, options.every)
        finally:
            shop.kill_all()


if __name__ == "__main__":
    main()
