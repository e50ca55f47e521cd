#!/usr/bin/env python3
"""How many pending items a month in a shared folder raises, on the histories of real agents' workspaces.

A laptop shares the notes of a history's first day, and a server joins in an empty folder. The commits of each later hour
become plain saves of Markdown, JSON and JSONL files, without hooks. The machines take turns as the writer, both sync after
each turn, and their clocks follow the history. Nobody answers an item.

No edits are concurrent, and each writer has the newest text. An item about a secret or a large removal may still need a person,
and so does a conflict. Every other item is needless, and so is each task that `pending` lists as stalled.
The exit code is 1 if a goal of docs/internals/performance.md is missed.
"""
import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from benchmark import as_person, print_table, use_home

HOUR_S, DAY_S = 3600, 86400
MACHINES = "laptop", "server"
QUEUES = "QUEUE.md", "tasks/QUEUE.md"
NEEDED = {"conflict", "overlap", "removal", "deletion", "secret"}
NEEDLESS_MAX = 7
TASK_LINE = re.compile(r"(\s*[-*] \[.\] )(\[seq:[^]]*\] )?(.*)")
Tree = dict[str, str]  # the id of each note's text, by its path


def git(directory: str, *words: str) -> bytes:
    return subprocess.run(["git", "--git-dir", directory, *words], capture_output=True, check=False).stdout


def steps_of(history: str, days: int) -> list[tuple[int, str]]:
    """The time and the last commit of the first day, and of each later hour. A time is in seconds after the first commit."""
    rows = [line.split() for line in git(history, "log", "--reverse", "--first-parent", "--format=%ct %H").decode().splitlines()]
    last_of_hour = {}
    passed_s = 0
    for seconds, commit in rows:
        passed_s = max(passed_s, int(seconds) - int(rows[0][0]))
        if passed_s <= days * DAY_S:
            last_of_hour[max(passed_s, DAY_S) // HOUR_S] = passed_s, commit
    return list(last_of_hour.values())


def notes_of(history: str, commit: str) -> Tree:
    tree = {}
    for row in os.fsdecode(git(history, "ls-tree", "-rz", commit)).split("\0")[:-1]:
        head, path = row.split("\t", 1)
        is_skipped = any(part.startswith(".") or part in ("node_modules", "site-packages") for part in path.split("/"))
        if path.endswith((".md", ".json", ".jsonl")) and head.startswith("100") and not is_skipped:
            tree[path] = head.split()[2]
    return tree


def as_edit_of_queue(present: bytes, wanted: bytes) -> bytes:
    """An agent edits the queue that it has read, so Strata's comment stays, and so does the number of each unchanged title."""
    present_lines = present.decode(errors="replace").splitlines()
    numbers = {task[3]: task[2] for task in map(TASK_LINE.match, present_lines) if task and task[2]}
    lines = []
    for line in wanted.decode(errors="replace").splitlines():
        task = TASK_LINE.match(line)
        lines.append(task[1] + numbers.pop(task[3]) + task[3] if task and task[3] in numbers else line)
    lines[1:1] = [line for line in present_lines if line.startswith("<!-- strata:")]
    return "".join(line + "\n" for line in lines).encode()


class Month:
    def __init__(self, program: str, history: str, top: Path) -> None:
        self.program, self.history, self.top = program, history, top
        self.tree: Tree = {}
        self.passed_s = 0
        self.items: dict[str, tuple[str, str]] = {}  # the cause and the title of each item that was ever listed

        use_home(top)
        (top / "bin").mkdir()
        for name in "systemctl", "loginctl":
            (top / "bin" / name).symlink_to("/bin/true")
        os.environ.update(PATH=f"{top}/bin:{os.environ['PATH']}", STRATA_PASSED=str(top / "passed"))
        subprocess.run(["git", "init", "-q", "--bare", top / "hub"], check=True)

    def strata(self, machine: str, *words: str) -> bytes:
        """A sync fails if it holds a secret back."""
        return subprocess.run([self.program, *words], cwd=self.top / machine, stdin=subprocess.DEVNULL, capture_output=True, check=False).stdout

    def share(self) -> None:
        for machine in MACHINES:
            (self.top / machine).mkdir(exist_ok=True)
            as_person(self.top / machine, self.program, "share", str(self.top / "hub"), "--yes", "--quiet", "--name", machine)

    def move_clock(self, passed_s: int) -> None:
        self.passed_s = passed_s
        (self.top / "passed").write_text(f"{passed_s}\n")

    def save(self, machine: str, commit: str) -> bool:
        """Whether the commit changes a note."""
        earlier, self.tree = self.tree, notes_of(self.history, commit)
        for path in earlier.keys() - self.tree.keys():
            (self.top / machine / path).unlink(missing_ok=True)

        for path, blob in sorted(self.tree.items() - earlier.items()):
            file, text = self.top / machine / path, git(self.history, "cat-file", "blob", blob)
            if path in QUEUES and file.exists():
                text = as_edit_of_queue(file.read_bytes(), text)
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(text)
            os.utime(file, (time.time() + self.passed_s,) * 2)
        return earlier != self.tree

    def pending(self) -> dict[str, tuple[str, str]]:
        items = {}
        for machine in MACHINES:
            data = json.loads(self.strata(machine, "pending", "--json", "--limit", "0"))["data"]
            for item in data["cases"]:
                evidence = item["evidence"]
                items[item["id"]] = evidence.get("guess") or evidence.get("problem") or item["kind"], item["title"]
            for task in (data.get("stalled") or {}).get("tasks", []):
                items[f"task {task['seq']}"] = "stalled task", task["title"]
        return items

    def sync(self, first: str, second: str) -> None:
        for machine in first, second:
            self.strata(machine, "sync")
        self.items |= self.pending()

    def play(self, days: int) -> int:
        """Returns the number of turns. Afterwards, three days have passed since the last."""
        (start_s, first), *later = steps_of(self.history, days)
        self.save(MACHINES[0], first)
        self.share()

        turns = 0
        for passed_s, commit in later:
            writer, other = MACHINES[turns % 2], MACHINES[1 - turns % 2]
            self.move_clock(passed_s - start_s)
            if self.save(writer, commit):
                self.sync(writer, other)
                turns += 1

        self.move_clock(self.passed_s + 3 * DAY_S + HOUR_S)
        self.sync(*MACHINES)
        return turns


def counted(causes: list[str]) -> str:
    details = ", ".join(f"{count} {cause}" for cause, count in Counter(causes).most_common())
    return f"{len(causes)} ({details})" if causes else "0"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="tests/strata_mortal of a build, whose clock can be moved")
    parser.add_argument("histories", nargs="+", metavar="GIT_DIRECTORY")
    parser.add_argument("--days", type=int, default=30)
    parser.add_argument("--verbose", action="store_true", help="name each needless item")
    options = parser.parse_args()

    rows, meets_goals = [], True
    for number, history in enumerate(options.histories, 1):
        with tempfile.TemporaryDirectory() as top:
            month = Month(os.path.abspath(options.program), os.path.abspath(history), Path(top))
            turns = month.play(options.days)
            left = [cause for cause, _ in month.pending().values()]

        needless = [item for item in month.items.values() if item[0] not in NEEDED]
        for cause, title in needless if options.verbose else []:
            print(f"{number}: {cause}: {title}", file=sys.stderr)
        meets_goals &= len(needless) <= NEEDLESS_MAX and set(left) <= NEEDED
        rows.append([str(number), str(turns), str(len(month.items)), counted([cause for cause, _ in needless]), counted(left)])

    print_table(["Workspace", "Turns", "Items", "Needless", "Pending three days later"], rows)
    return 0 if meets_goals else 1


if __name__ == "__main__":
    sys.exit(main())
