#!/usr/bin/env python3
"""every_call.py [--sample SEED] STRATA FAILING_MALLOC [CASE...] - each system call and each allocation of a command fails once.

A run without a fault gives the right answer, and the state before and after. Each trial starts from the same
workspace, with a view and a tracked file. strace lets the call fail, so SQLite's calls count too. judge() has
the rules. The faults hit the command's own process, not those that it starts.

Without CASE, all commands run. With --sample, the seed chooses one of them, and one of each ten of its faults.
"""
import argparse
import os
import random
import re
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple


class Case(NamedTuple):
    command: str
    probe: str = "log --all"  # shows what the command does
    edits: bool = False  # the command finds the view and the tracked file edited
    set_up: tuple[str, ...] = ()  # after SET_UP


SAMPLE_STEP = 10
EFFECT = "-- sh -c 'echo ran >>effects; echo paid'"
CASES = {
    "get": Case("fact get api port"),
    "set": Case("fact set api port 90"),
    "add": Case("add three"),
    "next": Case("next --agent bob", "list --json"),
    "done": Case("done 1 --result good"),
    "prime": Case("prime"),
    "member": Case("fact add api tag public"),
    "checkpoint": Case("checkpoint 1 --data half", "show 1"),
    "send": Case("send ann again"),
    "inbox": Case("inbox --ack", "inbox"),
    "once": Case(f"once --key k {EFFECT}"),
    "lock": Case(f"lock deploy {EFFECT}", "export"),
    "reserve": Case("reserve src/"),
    "append": Case("append notes.md second"),
    "spend": Case(f"spend ads 5 --key k {EFFECT}", "budget"),
    # After a fault of the clock, a command renews a long lease, and `layers` counts that.
    "status": Case("status", set_up=("release 1", "next --term 9m --more --json")),
    "json": Case("next --agent bob --json", "list --json"),
    "edits": Case("fact set api host a", "export", edits=True),
    "receive": Case("merge-state ../box", "export",
                    set_up=("init --new --name box ../box", "--dir ../box merge-state ../work", "--dir ../box count n +1")),
    "archived": Case("history api port", set_up=("fact set api port 81", "archive --older-than 0s")),
}
SET_UP = ["init --new --name desk", "fact set api port 80", "add one", "add two", "next --term 1h",
          "send ann hello", "budget set ads 50 EUR --by pat", "track notes.md", "view add facts --file facts.md"]
# These cannot fail here.
INFALLIBLE = re.compile(r"brk|exit_group|get(p|pp|t|e?u|e?g)id|getpgrp|umask|rt_sigreturn|wait4")
# strace skips the call, but Linux releases a pipe or a lock in any case. With a lock that it cannot release,
# SQLite tries for ten seconds.
RELEASES = re.compile(r"close\(\d+<pipe|fcntl\(\d+<\S+-shm>, F_SETLK, .l_type=F_UNLCK")
ERRORS = {"mmap": "ENOMEM", "clone": "EAGAIN", "clone3": "EAGAIN", "pwrite64": "ENOSPC", "flock": "ENOLCK"}
TIMES_AND_HASHES = re.compile(r"\d{4}-\d\d-\d\d[ T][\d:.]+|just now|\d+ (s|min|h)\b( ago)?|\b[0-9a-f]{12,}")
HANG_SECONDS = 60
OUTCOME_UNKNOWN = 7


class Finding(Exception):
    pass


def require(condition: bool, otherwise: str) -> None:
    if not condition:
        raise Finding(otherwise)


class Answer(NamedTuple):
    status: int
    out: str
    err: str


class Workspace:
    """The current directory."""

    def __init__(self, strata: str, case: Case) -> None:
        self.strata, self.case = strata, case
        self.env = {"PATH": os.environ["PATH"], "HOME": os.getcwd(), "STRATA_AGENT": "ann"}
        Path("notes.md").write_text("first\n")
        Path("effects").touch()
        for command in *SET_UP, *case.set_up:
            self.must(command)
        if case.edits:
            Path("notes.md").write_text("first\nby hand\n")
            Path("facts.md").write_text(Path("facts.md").read_text().replace("| 80 |", "| 81 |"))
        self.saved = self.files()
        self.names = {os.stat(path).st_ino: path for path in self.saved}
        self.directories = {directory for directory, _, _ in os.walk(".")}
        self.before = self.state()
        self.reset()
        self.answer = self.must(case.command)
        self.after = self.state()

    @staticmethod
    def files() -> dict[str, bytes]:
        found = {}
        for directory, _, names in os.walk("."):
            for name in names:
                with open(f"{directory}/{name}", "rb", buffering=0) as file:
                    found[f"{directory}/{name}"] = file.read()
        return found

    def reset(self) -> None:
        """Files keep their inodes, or Strata would notice a restore."""
        for directory, _, names in os.walk(".", topdown=False):
            for path in {f"{directory}/{name}" for name in names} - self.saved.keys():
                if old_name := self.names.get(os.stat(path).st_ino):
                    os.rename(path, old_name)
                else:
                    os.unlink(path)
            if directory not in self.directories:
                os.rmdir(directory)
        for path, content in self.saved.items():
            fd = os.open(path, os.O_WRONLY | os.O_CREAT, 0o644)
            os.ftruncate(fd, os.write(fd, content))
            os.close(fd)

    def run(self, command: str, *wrapper: str, **env: str) -> Answer:
        with subprocess.Popen([*wrapper, self.strata, *shlex.split(command)], env=self.env | env,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              errors="replace", start_new_session=True) as process:
            try:
                out, err = process.communicate(timeout=HANG_SECONDS)
            except subprocess.TimeoutExpired:
                os.killpg(process.pid, 9)
                return Answer(-9, "", "it hangs")
        return Answer(process.returncode, TIMES_AND_HASHES.sub("_", out), err)

    def must(self, command: str) -> str:
        answer = self.run(command)
        require(answer.status == 0, f"then `{command}` fails: {answer}")
        return answer.out

    def state(self) -> list[str]:
        # A failed flush begins an epoch, and uses up the number of a task.
        shown = re.sub(r"(task|message) 5", r"\1 4", self.must(self.case.probe))
        files = "".join(Path(name).read_text() for name in ("notes.md", "facts.md", "effects"))
        lines = (shown + TIMES_AND_HASHES.sub("_", files)).splitlines()
        return sorted(line for line in lines if "replica desk" not in line)

    def require_done(self, state: list[str], when: str) -> None:
        got, wanted = Counter(state), Counter(self.after)
        require(got == wanted, f"{when}, the state lacks {list(wanted - got)} and has {list(got - wanted)}")


def judge(w: Workspace, answer: Answer) -> None:
    require(0 <= answer.status < 128, "it crashes or hangs")
    if answer.status == 0:
        shorter = "could not be read" in answer.err and w.answer.startswith(answer.out.rstrip())
        difference = set(answer.out.splitlines()) ^ set(w.answer.splitlines())
        require(answer.out == w.answer or shorter, f"the answer is wrong: {sorted(difference)}")
    else:
        require(bool(re.search(r'^strata: (?!note|warning)\S+ \S|"message":"\S', answer.err, re.M)), "it gives no reason")
        require(answer.status % 110 not in (2, 3, 4), "it blames the caller")
        if w.files() == w.saved:
            return
    state = w.state()
    if answer.status == 0:
        w.require_done(state, "after a success")
    elif EFFECT in w.case.command:
        if "--key" in w.case.command:
            again = w.run("--wait 0s " + w.case.command)
            # Without --retry, a command that could not start has used its only attempt.
            refused = again.status == 113 and "nothing happened" in answer.err and not Path("effects").read_text()
            require(refused or again.status in (0, 115, 117), f"a second try fails: {again}")
            require(again.status != 0 or Path("effects").read_text() != "", "a second try reports what never ran")
        require(Path("effects").read_text().count("ran") <= 1, "the effect happens twice")
    elif state == w.before:
        w.must(w.case.command)
        w.require_done(w.state(), "after a second try")
        return
    else:
        require(answer.status == OUTCOME_UNKNOWN, "it has changed the state, and does not say so")
        w.require_done(state, "after an unknown outcome")
    w.must("fact set api later yes")


def failed_calls(w: Workspace, numbers: range) -> Iterator[tuple[str, Answer]]:
    trace = Path("../trace")
    w.reset()
    w.run(w.case.command, "strace", "-yo", str(trace))
    counts: Counter[str] = Counter()
    in_main = False  # it begins by opening /dev/null; the calls before are the loader's
    for number, (line, call) in enumerate(re.findall(r"^((\w+)\(.*)", trace.read_text(), re.M), start=1):
        counts[call] += 1
        in_main = in_main or '"/dev/null"' in line
        if number not in numbers or not in_main or INFALLIBLE.fullmatch(call) or RELEASES.match(line):
            continue
        w.reset()
        answer = w.run(w.case.command, "strace", "-yo", str(trace), f"--trace={call}",
                       f"--inject={call}:error={ERRORS.get(call, 'EIO')}:when={counts[call]}")
        hit = re.search(r"^.*\(INJECTED\)", trace.read_text(), re.M)  # a few calls depend on timing
        if hit and not RELEASES.match(hit[0]):
            yield f"{call} {counts[call]}: {hit[0]}", answer


def failed_allocations(w: Workspace, library: str, numbers: range) -> Iterator[tuple[str, Answer]]:
    mark = Path("../mark").resolve()
    for n in numbers:
        w.reset()
        answer = w.run(w.case.command, LD_PRELOAD=library, FAIL_ALLOCATION=str(n), FAIL_MARK=str(mark))
        if not mark.exists():
            return
        mark.unlink()
        yield f"allocation {n}", answer


def count_findings(name: str, w: Workspace, trials: Iterator[tuple[str, Answer]]) -> int:
    tried = failed = findings = 0
    for fault, answer in trials:
        tried += 1
        failed += answer.status != 0
        try:
            judge(w, answer)
        except Finding as finding:
            text = f"{name}\t{finding}\texit {answer.status} {answer.err!r}\t{fault}".replace(os.getcwd(), ".")
            findings += 1
            print("FINDING", text)
    print(f"{name}: {tried} faults, {failed} end the command, {findings} findings", flush=True)
    require(failed > 0, "no fault reached the command")
    return findings


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sample", type=int, metavar="SEED")
    parser.add_argument("strata")
    parser.add_argument("library")
    parser.add_argument("cases", nargs="*", default=list(CASES))
    options = parser.parse_args()

    strata, library = os.path.abspath(options.strata), os.path.abspath(options.library)
    names = options.cases
    numbers = range(1, sys.maxsize)
    if options.sample is not None:
        dice = random.Random(options.sample)
        names = [dice.choice(names)]
        numbers = numbers[dice.randrange(SAMPLE_STEP)::SAMPLE_STEP]

    findings = 0
    for name in names:
        with tempfile.TemporaryDirectory(dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None) as top:
            os.mkdir(f"{top}/box")
            os.mkdir(f"{top}/work")
            os.chdir(f"{top}/work")
            w = Workspace(strata, CASES[name])
            findings += count_findings(f"{name}, calls", w, failed_calls(w, numbers))
            findings += count_findings(f"{name}, allocations", w, failed_allocations(w, library, numbers))
    return int(findings > 0)


if __name__ == "__main__":
    sys.exit(main())
