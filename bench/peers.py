#!/usr/bin/env python3
"""Times everyday commands of Strata, Taskwarrior and Backlog.md on the same 1,000 tasks.

`make bench` installs the other two. It times whole processes. The programs take turns, so that
a busy machine slows all alike. Each answer must name the expected task, so a command that does nothing cannot win.

Backlog.md runs as its native program, without the launcher of npm, and does not look at other branches or remotes.
Taskwarrior has its default settings. Strata flushes each write to disk, as it does by default.
"""
import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from collections import defaultdict
from pathlib import Path

from benchmark import print_table, setting

TASKS = 1000
URGENT = 500  # the one task with a high priority
Commands = dict[str, list[str]]  # for each row of the table, the arguments of the program


def title(number: int) -> str:
    return f"write part{number:04} of the report"


class Tracker:
    """A program with its own home directory, which is also the project's directory."""
    name: str

    def __init__(self, program: str, directory: Path) -> None:
        self.program = program
        self.directory = directory
        self.environment = {"HOME": str(directory), "PATH": os.environ["PATH"], "LANG": "C.UTF-8"}
        subprocess.run(["git", "init", "-q", str(directory)], check=True)

    def run(self, *words: str) -> str:
        result = subprocess.run([self.program, *words], cwd=self.directory, env=self.environment,
                                stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8")
        if result.returncode != 0:
            raise SystemExit(f"{self.name}: {' '.join(words)}: {result.stderr}")
        return result.stdout

    def save(self, name: str, objects: list[dict[str, object]]) -> str:
        (self.directory / name).write_text("".join(json.dumps(one) + "\n" for one in objects), encoding="utf-8")
        return name

    def load(self) -> None:
        raise NotImplementedError

    def commands(self, number: int) -> Commands:
        raise NotImplementedError


class Strata(Tracker):
    name = "Strata"

    def load(self) -> None:
        self.run("init", "--new")
        for number in range(1, TASKS + 1):
            self.run("add", title(number), "--priority", "1" if number == URGENT else "2", "--no-flush")

    def commands(self, number: int) -> Commands:
        return {"add": ["add", title(TASKS + number)],
                "show": ["show", str(number)],
                "urgent": ["ready", "--limit", "1"],
                "list": ["list", "--limit", "0"],
                "search": ["search", f"part{number:04}"],
                "finish": ["done", str(number)]}


class Taskwarrior(Tracker):
    name = "Taskwarrior"

    @staticmethod
    def lasting_id(number: int) -> str:
        """Taskwarrior gives its tasks new numbers whenever one is finished."""
        return str(uuid.uuid5(uuid.NAMESPACE_OID, str(number)))

    def load(self) -> None:
        (self.directory / ".taskrc").touch()
        tasks: list[dict[str, object]] = [
            {"uuid": self.lasting_id(number), "description": title(number), "status": "pending",
             "priority": "H" if number == URGENT else "M"} for number in range(1, TASKS + 1)]
        self.run("import", self.save("tasks.json", tasks))

    def commands(self, number: int) -> Commands:
        return {"add": ["add", title(TASKS + number)],
                "show": [self.lasting_id(number), "info"],
                "urgent": ["ready", "limit:1"],
                "list": ["list"],
                "search": [f"/part{number:04}/", "list"],
                "finish": [self.lasting_id(number), "done"]}


class Backlog(Tracker):
    name = "Backlog.md"

    def load(self) -> None:
        self.run("init", "bench", "--defaults", "--integration-mode", "none", "--check-branches", "false",
                 "--include-remote", "false")

        # It has no import, and its tasks are files. These have the fields that `task create` writes.
        for number in range(1, TASKS + 1):
            fields = [f"id: TASK-{number}", f"title: {title(number)}", "status: To Do", "assignee: []",
                      "created_date: '2026-01-01 12:00'", "labels: []", "dependencies: []",
                      f"priority: {'high' if number == URGENT else 'medium'}", f"ordinal: {number * 1000}"]
            file = self.directory / "backlog" / "tasks" / f"task-{number} - {title(number).replace(' ', '-')}.md"
            file.write_text("\n".join(["---", *fields, "---", ""]), encoding="utf-8")

    def commands(self, number: int) -> Commands:
        return {"add": ["task", "create", title(TASKS + number)],
                "show": ["task", "view", str(number), "--plain"],
                "urgent": ["task", "list", "--ready", "--sort", "priority", "--limit", "1", "--plain"],
                "list": ["task", "list", "--status", "To Do", "--plain"],
                "search": ["search", f"part{number:04}", "--plain"],
                "finish": ["task", "edit", str(number), "--status", "Done"]}


ROWS = {"add": "add a task", "show": "show one task", "urgent": "find the most urgent ready task",
        "list": "list all open tasks", "search": "search for a word", "finish": "finish a task"}


def answer_is_right(row: str, number: int, answer: str) -> bool:
    """`list` shows the work of `add` and `finish`: one task comes and one goes in each round."""
    if row == "list":
        return answer.count(" of the report") == TASKS + 1 and title(TASKS + number) in answer
    if row == "urgent":
        return title(URGENT) in answer
    return row in ("add", "finish") or f"part{number:04}" in answer


def measure(trackers: list[Tracker], rounds: int) -> dict[tuple[str, str], list[float]]:
    """Milliseconds, for each row and program."""
    samples = defaultdict(list)
    for number in range(1, rounds + 1):
        for row in ROWS:
            for tracker in trackers:
                words = tracker.commands(number)[row]
                start = time.perf_counter()
                answer = tracker.run(*words)
                samples[row, tracker.name].append((time.perf_counter() - start) * 1000)

                if not answer_is_right(row, number, answer):
                    raise SystemExit(f"{tracker.name}: {' '.join(words)}: wrong answer:\n{answer[:500]}")
    return samples


def print_times(trackers: list[Tracker], samples: dict[tuple[str, str], list[float]]) -> None:
    rows = []
    for row, label in ROWS.items():
        ours, *theirs = (statistics.median(samples[row, tracker.name]) for tracker in trackers)
        rows.append([label, f"{ours:.1f}", *(f"{ms / ours:.1f}" for ms in theirs)])

    peers = [f"{tracker.name} {tracker.run('--version').split()[0]}, times Strata" for tracker in trackers[1:]]
    print_table([f"{TASKS:,} tasks", "Strata, ms", *peers], rows)


def main() -> None:
    given = setting()
    task = shutil.which("task")
    backlog = next(given.build.glob("peers/node_modules/backlog.md-*/backlog"), None)
    if task is None or backlog is None:
        sys.exit("peers.py needs Taskwarrior, and Backlog.md in the folder `peers` of the build")

    with tempfile.TemporaryDirectory() as directory:
        trackers = [Strata(given.strata, Path(directory, "strata")),
                    Taskwarrior(task, Path(directory, "taskwarrior")),
                    Backlog(str(backlog), Path(directory, "backlog"))]
        for tracker in trackers:
            tracker.load()
        os.sync()

        print_times(trackers, measure(trackers, given.size(7, 1)))


if __name__ == "__main__":
    main()
