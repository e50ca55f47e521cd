"""Short-lived jobs share a ledger with two lasting clones, and are destroyed. See docs/internals/ledger-checks.md.

In each round, some jobs run in parallel. Each is killed at a random moment, or right after its last command, and some of
its pushes fail. Then all clocks advance, so that what the dead jobs held may end. In the second half, no lasting clone is
online. The program is tests/strata_mortal, whose clocks a file advances.

One job of a round has a fresh clone. The others run on two runners that keep their folders, and clean them as GitLab and
actions/checkout do. At half time, the remote is restored from a backup, jobs go on there, and an operator recovers.
"""

import argparse
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any, Callable

sys.path.append(str(Path(__file__).resolve().parents[1] / "soak"))

from process import UNAVAILABLE, UNKNOWN, Stuck

STEPS_OF_A_JOB = 4
NOTES = ("notes.md", "diary.md")
# What a runner does to its folder before each job.
CHECKOUTS = {
    "gitlab": """rm -f .git/index.lock .git/shallow.lock .git/HEAD.lock .git/config.lock
        git fetch -q --prune --depth=20 origin; git checkout -f -q --detach origin/main; git clean -ffdxq""",
    "github": """rm -f .git/index.lock .git/shallow.lock .git/HEAD.lock .git/refs/heads/*.lock
        git clean -ffdxq; git reset -q --hard HEAD
        git fetch -q --prune --depth=1 origin; git checkout -q --force -B main origin/main""",
}
DEATH_S = 26 * 60  # a claim's ten minutes, and the margin
GIT_CONFIG = """[user]
name = Ann
email = ann@example.org
[init]
defaultBranch = main
[maintenance]
auto = false
[receive]
autogc = false
[remote "origin"]
receivepack = env -u SOAK_CLONE setsid --wait git-receive-pack
"""
# Each line of the file `mishaps` befalls one push.
GIT_SHIM = """#!/bin/sh
case $* in
*" push "*:refs/strata/ledger)
    mishap=$(head -n 1 "$SOAK_CLONE.mishaps" 2>/dev/null) && sed -i 1d "$SOAK_CLONE.mishaps"
    [ "$mishap" != lost-reply ] || "{git}" "$@" >/dev/null 2>&1
    case $mishap in lost-*)
        echo "fatal: the remote end hung up unexpectedly" >&2
        exit 128
    esac
esac
exec "{git}" "$@"
"""


class Destroyed(Exception):
    pass


def signal_all(root: Path, number: int) -> set[int]:
    """Only the processes of this clone have its path in that variable."""
    found = set()
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if b"SOAK_CLONE=" + bytes(root) in (entry / "environ").read_bytes().split(b"\0"):
                os.kill(int(entry.name), number)
                found.add(int(entry.name))
    return found


def switch_off(root: Path) -> None:
    """All processes of the clone stop first, so that none can report the death of another."""
    stopped: set[int] = set()
    while (now := signal_all(root, signal.SIGSTOP)) - stopped:
        stopped |= now
    while signal_all(root, signal.SIGKILL):
        time.sleep(0.01)


class World:
    """What the commands have answered, and the files that show what really happened."""

    def __init__(self, home: Path, strata: Path) -> None:
        self.home, self.strata = home, str(strata)
        self.env = {"PATH": f"{home}/bin:{os.environ['PATH']}", "HOME": str(home), "GIT_CONFIG_NOSYSTEM": "1",
                    "STRATA_PASSED": str(home / "passed")}
        self.passed_s = 0
        self.acknowledged: dict[str, list[str]] = {kind: [] for kind in ("fact", "count", "task", "line", "file", "once", "lock")}
        self.counts_tried: list[str] = []
        self.finished: list[tuple[str, str]] = []
        self.keys_left_to_operator: set[str] = set()
        self.jobs: list[str] = []
        self.killed: list[str] = []
        self.faults: list[str] = []

        (home / "bin").mkdir()
        (home / "bin/git").write_text(GIT_SHIM.format(git=shutil.which("git")))
        (home / "bin/git").chmod(0o755)
        for program in ("systemctl", "loginctl"):
            (home / "bin" / program).symlink_to("/bin/true")
        (home / ".gitconfig").write_text(GIT_CONFIG)
        (home / "effects").touch()

    def pass_time(self) -> None:
        self.passed_s += DEATH_S
        (self.home / "passed.new").write_text(f"{self.passed_s}\n")
        (self.home / "passed.new").replace(self.home / "passed")

    def expect(self, holds: bool, fault: str) -> None:
        if not holds:
            self.faults.append(fault)


class Clone:
    def __init__(self, world: World, name: str) -> None:
        self.world, self.name = world, name
        self.root = world.home / name
        self.env = {**world.env, "SOAK_CLONE": str(self.root), "STRATA_AGENT": name}
        self.strata = world.strata
        self.is_destroyed = False
        self.starting = threading.Lock()
        if not self.root.exists():
            subprocess.run(["git", "clone", "-q", "--depth=1", "--template=", f"file://{world.home}/hub", self.root],
                           env=world.env, check=True, stderr=subprocess.DEVNULL)

    def run(self, *words: str, stdin: int = subprocess.DEVNULL) -> "subprocess.CompletedProcess[str]":
        with self.starting:
            if self.is_destroyed:
                raise Destroyed
            process = subprocess.Popen(words, cwd=self.root, env=self.env, stdin=stdin, text=True,
                                       stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        out, err = process.communicate()
        crashed = process.returncode < 0 and process.returncode != -signal.SIGKILL
        self.world.expect(not crashed, f"{words} has crashed in {self.name}: {err}")
        return subprocess.CompletedProcess(words, process.returncode, out.strip(), err)

    def succeeds(self, *words: str) -> bool:
        return self.run(self.strata, *words).returncode == 0

    def ask(self, *words: str) -> Any:
        answer = self.run(self.strata, "--json", *words)
        if answer.returncode != 0:
            raise Stuck(f"{words} in {self.name}: exit {answer.returncode}: {answer.stdout} {answer.stderr}")
        return json.loads(answer.stdout)["data"]

    def as_operator(self, *words: str) -> str:
        keyboard, terminal = os.openpty()
        answer = self.run("env", "-u", "STRATA_AGENT", self.strata, *words, stdin=terminal)
        os.close(keyboard)
        os.close(terminal)
        self.world.expect(answer.returncode == 0, f"{words} in {self.name}: {answer.stderr}")
        return answer.stdout + answer.stderr

    def switch_off(self) -> None:
        with self.starting:
            self.is_destroyed = True
            switch_off(self.root)

    # The steps of a job. `mark` is unique.

    def note(self, kind: str, mark: str, *words: str) -> None:
        if self.succeeds(*words):
            self.world.acknowledged[kind].append(mark)

    def set_fact(self, mark: str) -> None:
        self.note("fact", mark, "fact", "set", "soak", mark, "written")

    def count(self, mark: str) -> None:
        self.world.counts_tried.append(mark)
        self.note("count", mark, "count", "steps", "+1")

    def add_task(self, mark: str) -> None:
        self.note("task", mark, "add", mark)

    def edit_file(self, mark: str) -> None:
        """Both files go in one batch."""
        if self.succeeds("track", *NOTES):
            for name in NOTES:
                with open(self.root / name, "a", encoding="utf-8") as notes:
                    notes.write(f"- {mark}\n")
            self.note("line", mark, "sync")

    def run_once(self, _mark: str) -> None:
        """All jobs of a round want one key, and those of the next round too."""
        self.deploy(f"key-{self.world.passed_s // DEATH_S // 2}")

    def deploy(self, key: str) -> None:
        self.note("once", key, "once", "--key", key, "--wait=2s", "--", "sh", "-c", f'echo {key} >>"$HOME/effects"; sleep 0.2')

    def take_lock(self, mark: str) -> None:
        section = 'flock -n "$HOME/section" sleep 0.5 || [ $? != 1 ] || touch "$HOME/overlap"'
        self.note("lock", mark, "lock", "section", "--wait=2s", "--", "sh", "-c", section)

    def finish_task(self, mark: str) -> bool:
        taken = self.run(self.strata, "next", "--json")
        if taken.returncode != 0:
            return False

        task = str(json.loads(taken.stdout)["data"]["seq"])
        answer = self.run(self.strata, "done", task, "--result", mark)
        if answer.returncode == 0 and "saved" not in answer.stdout:
            self.world.finished.append((task, mark))
        return True

    def work(self, seeds: random.Random, label: str) -> None:
        steps: list[Callable[[str], object]] = [self.set_fact, self.count, self.add_task, self.edit_file,
                                                self.run_once, self.take_lock, self.finish_task]
        for number, step in enumerate(seeds.sample(steps, STEPS_OF_A_JOB)):
            step(f"{label}-{number}")

    def expect_files(self, marks: list[str]) -> None:
        files = {mark: self.root / f"memory/{mark}.md" for mark in marks}
        lost = [mark for mark, file in files.items() if not file.exists() or file.read_text() != f"- {mark}\n"]
        self.world.expect(not lost, f"{self.name} lacks the shared files {lost}")

    def add_file(self, mark: str) -> None:
        (self.root / "memory").mkdir(exist_ok=True)
        (self.root / f"memory/{mark}.md").write_text(f"- {mark}\n")
        self.note("file", mark, "sync")

    def play(self, seeds: random.Random, label: str) -> None:
        self.world.jobs.append(label)
        if self.succeeds("init", "--ephemeral", "--name", label):
            self.work(seeds, label)


class Runner(Clone):
    """Its name is a key of CHECKOUTS. All its jobs have the same folder, and so the same name for their agent."""

    def unhindered(self, *words: str) -> bool:
        """A lost push or a kill may fail the command, but what an earlier job has left must not."""
        answer = self.run(self.strata, *words)
        has_mishaps = Path(f"{self.root}.mishaps").exists()
        is_excused = self.is_destroyed or (has_mishaps and answer.returncode in (UNAVAILABLE, UNKNOWN))
        self.world.expect(answer.returncode == 0 or is_excused, f"{words} in {self.name}: {answer.stderr}")
        return answer.returncode == 0

    def begin_job(self, label: str) -> bool:
        switch_off(self.root)
        self.world.jobs.append(label)
        variable = "CI_JOB_ID" if self.name == "gitlab" else "GITHUB_RUN_ID"
        self.env |= {"CI": "true", variable: str(len(self.world.jobs))}

        checkout = self.run("sh", "-ec", CHECKOUTS[self.name])
        self.world.expect(checkout.returncode == 0 or self.is_destroyed, f"the checkout of {label}: {checkout.stderr}")
        return self.unhindered("init", "--ephemeral", "--name", label)

    def play(self, seeds: random.Random, label: str) -> None:
        """Two jobs in a row. The first gets the shared files and leaves a claim; the second must inherit neither."""
        earlier_files = list(self.world.acknowledged["file"])
        if self.begin_job(f"{label}-a") and self.unhindered("share", "--yes"):
            self.expect_files(earlier_files)
            if seeds.random() < 0.5:
                self.run("git", "clean", "-ffdxq")
            self.add_file(label)
            self.add_task(f"{label}-left")
            self.succeeds("next")

        if self.begin_job(f"{label}-b"):
            refusal = self.run(self.strata, "next").stderr  # with --json, it would take a second task
            self.world.expect("one task at a time" not in refusal, f"{label}-b has inherited a claim")
            self.work(seeds, f"{label}-b")


def run_job(job: Clone, label: str, seed: float, lifetime_s: float) -> float:
    """Returns how long it has lived."""
    seeds = random.Random(seed)
    mishaps = seeds.choices(("none", "lost-reply", "lost-push"), (6, 2, 1), k=20)
    Path(f"{job.root}.mishaps").write_text("".join(f"{mishap}\n" for mishap in mishaps))

    began = time.monotonic()
    death = threading.Timer(lifetime_s, job.switch_off)
    death.daemon = True
    death.start()
    with suppress(Destroyed):
        job.play(seeds, label)
    death.cancel()
    death.join()
    if job.is_destroyed:
        job.world.killed.append(label)
    job.switch_off()
    Path(f"{job.root}.mishaps").unlink()
    return time.monotonic() - began


def found_project(world: World) -> list[Clone]:
    subprocess.run(["git", "init", "-q", "--bare", "--template=", world.home / "hub"], env=world.env, check=True)
    desk = Clone(world, "desk")
    desk.ask("init", "--name", "desk")
    for name in NOTES:
        (desk.root / name).write_text("# Notes\n")
    desk.ask("track", *NOTES)
    for number in range(3):
        desk.ask("add", f"first-{number}")
    desk.as_operator("share", "--yes")
    desk.add_file("committed")
    desk.run("sh", "-ec", "git add .strata-ledger memory; git commit -qm Begin .strata-ledger memory; git push -q origin HEAD:main")
    desk.add_file("uncommitted")

    box = Clone(world, "box")
    box.ask("init", "--name", "box")
    return [desk, box]


def play_round(world: World, number: int, seeds: random.Random, online: list[Clone], usual_s: list[float]) -> list[float]:
    """`usual_s` says how long the fresh job and each runner usually work. Returns a new estimate."""
    fresh = Clone(world, f"job-{number}")
    jobs = [fresh, *(Runner(world, name) for name in CHECKOUTS)]
    with ThreadPoolExecutor(len(jobs) + 1) as pool:
        lives = []
        for index, job in enumerate(jobs):
            may_die = usual_s[index] and seeds.random() < 0.5
            lifetime_s = seeds.uniform(0, usual_s[index]) if may_die else threading.TIMEOUT_MAX
            lives.append(pool.submit(run_job, job, f"job-{number}-{index}", seeds.random(), lifetime_s))
        if online:
            clone = seeds.choice(online)
            pool.submit(clone.work, random.Random(seeds.random()), f"{clone.name}-{number}").result()
            if number % 3 == 1:
                clone.as_operator("archive", "--older-than=1ms", "--drop", "--force", "--yes")
            clone.ask("sync")

    shutil.rmtree(fresh.root)
    return [max(earlier_s / 2, life.result()) for earlier_s, life in zip(usual_s, lives)]


def back_up_remote(world: World) -> None:
    subprocess.run(["git", "clone", "-q", "--mirror", "--no-local", "--template=", "hub", "backup"],
                   cwd=world.home, env=world.env, check=True)


def restore_remote(world: World, lasting: list[Clone], runner_name: str) -> None:
    """The desk has seen all that the backup lacks, so none of that may be lost.

    Before the desk notices, a job deploys on the restored remote. The recovery must keep that key, or name it.
    It may lose the job's fact, but the later writes of that runner must count.
    """
    desk, box = lasting
    box.ask("sync")
    switch_off(box.root)
    desk.deploy("before-the-restore")
    desk.ask("sync")
    switch_off(desk.root)
    (world.home / "hub").rename(world.home / "lost-hub")
    (world.home / "backup").rename(world.home / "hub")

    key = "after-the-restore"
    shutil.rmtree(world.home / runner_name)  # with its old folder, the runner might notice the loss
    runner = Runner(world, runner_name)
    runner.begin_job("job-unaware")
    runner.deploy(key)
    runner.succeeds("fact", "set", "soak", "unaware", "written")
    switch_off(runner.root)
    world.expect(key in world.acknowledged["once"], "no job has used the restored remote")

    desk.succeeds("sync")
    told = desk.as_operator("coordinator", "move", "--to-remote", "origin", "--force", "--reason=restored", "--yes")
    told += desk.run(desk.strata, "pending").stdout
    told += desk.as_operator("coordinator", "clear", "--evidence=the desk has seen all that the backup lacks")
    for clone in lasting:
        clone.ask("sync")

    runner.begin_job("job-rerun")
    runner.set_fact("after-the-recovery")
    runner.deploy("before-the-restore")
    if key in told and not desk.succeeds("op", "show", key):
        world.keys_left_to_operator.add(key)
    else:
        runner.deploy(key)
    runner.switch_off()


def check_state(world: World, clone: Clone) -> str:
    """Returns the checksum of the state."""
    acknowledged = world.acknowledged
    clone.ask("sync")
    clone.succeeds("track", *NOTES)
    facts = [mark for mark in acknowledged["fact"] if clone.succeeds("fact", "get", "soak", mark)]
    lines = [("line", clone.run("cat", name).stdout.split()) for name in NOTES]
    tasks = clone.ask("list", "--all", "--limit=0")
    titles = [task["title"] for task in tasks]
    for kind, found in (("fact", facts), *lines, ("task", titles)):
        for mark in acknowledged[kind]:
            world.expect(found.count(mark) == 1, f"{clone.name} has the {kind} {mark} {found.count(mark)} times")

    total = int(clone.run(clone.strata, "count", "steps").stdout or 0)
    world.expect(len(acknowledged["count"]) <= total <= len(world.counts_tried), f"{clone.name} counts {total} steps")
    for task in tasks:
        world.expect(task["state"] == "done", f"{clone.name} shows task {task['seq']} as {task['state']}")
    for task_id, mark in world.finished:
        world.expect(clone.ask("show", task_id)["result"] == mark, f"{clone.name} lacks the result {mark}")
    return str(clone.ask("status")["digest"])


def check_effects(world: World, clone: Clone) -> None:
    effects = Counter((world.home / "effects").read_text().split())
    for key in {*effects, *world.acknowledged["once"]} - world.keys_left_to_operator:
        world.expect(effects[key] == 1, f"{key} has run {effects[key]} times")
        shown = clone.run(clone.strata, "--json", "op", "show", key)
        if "known before (committed)" not in shown.stderr:  # an archive has pruned its result
            state = json.loads(shown.stdout or "{}").get("data", {}).get("state", shown.stderr)
            world.expect(state in ("committed", "in_doubt"), f"{key} is still {state}")
    world.expect(not (world.home / "overlap").exists(), "a lock had two holders")
    world.expect(clone.succeeds("lock", "section", "--wait=2s", "--", "true"), "the lock never came free")


def soak(world: World, lasting: list[Clone], rounds: int, seed: int) -> None:
    seeds = random.Random(seed)
    usual_s = [0.0] * (1 + len(CHECKOUTS))
    for number in range(rounds):
        online = lasting if number < rounds // 2 else []
        if not online:
            for clone in lasting:
                clone.switch_off()
        remote_loses_round = number == rounds // 2 - 1
        if remote_loses_round:
            back_up_remote(world)
        usual_s = play_round(world, number, seeds, online, usual_s)
        if remote_loses_round:
            restore_remote(world, lasting, seeds.choice(list(CHECKOUTS)))
        world.pass_time()

    last = Clone(world, "last")
    lasting.append(last)
    last.ask("init", "--ephemeral")
    while last.finish_task("last"):
        pass
    check_effects(world, last)
    for clone in lasting:
        clone.is_destroyed = False
    for clone in lasting * 2:  # a clone may derive a record that an earlier one lacks
        clone.ask("sync")
        clone.ask("list")
    checksums = {check_state(world, clone) for clone in lasting}
    world.expect(len(checksums) == 1, "the clones differ")

    desk, box, _ = lasting
    desk.expect_files(world.acknowledged["file"])
    versions = {replica["name"]: replica["version"] for replica in desk.ask("status")["replicas"]}
    world.expect(versions.keys() <= {"desk", "box"}, f"status lists {list(versions)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="tests/strata_mortal")
    parser.add_argument("--rounds", type=int, default=4)
    parser.add_argument("--seed", type=int, default=random.randrange(1_000_000))
    args = parser.parse_args()

    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as home:
        world = World(Path(home).resolve(), args.strata.resolve())
        lasting = found_project(world)
        try:
            soak(world, lasting, args.rounds, args.seed)
        except Stuck as error:
            world.faults.append(str(error))
        finally:
            for name in (*CHECKOUTS, *(clone.name for clone in lasting)):
                switch_off(world.home / name)

    tally = ", ".join(f"{kind} {len(marks)}" for kind, marks in world.acknowledged.items())
    print(f"seed {args.seed}: {len(world.jobs)} jobs, {len(world.killed)} killed early; "
          f"acknowledged: {tally}, done {len(world.finished)}")
    if world.faults:
        sys.exit("\n".join(f"FAILED: {fault}" for fault in world.faults))


if __name__ == "__main__":
    main()
