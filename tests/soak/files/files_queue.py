"""Agents write chains of tasks into QUEUE.md, one line at a time, and tick the tasks that are ready."""

import re

from files_journal import QUEUE, Round
from files_replica import Replica
from files_texts import Texts

TASK = re.compile(r"\[seq:([^\]]+)\].* (w\d+w)$", re.M)


def list_tasks(replica: Replica, journal: Round) -> list[tuple[str, str]]:
    tasks = [(task["title"], task["state"]) for task in replica.ask("list", "--all", "--limit", "0")]
    journal.task_lists.append(tasks)
    return tasks


class QueueWriter:
    def __init__(self, replica: Replica, journal: Round, texts: Texts) -> None:
        self.replica = replica
        self.journal = journal
        self.texts = texts
        self.lines: list[tuple[str, str | None, str]] = []  # still to write: title, dependency, line

    def plan(self) -> None:
        """It numbers a chain from the file as it is now. Others may take those numbers meanwhile."""
        text = self.replica.read(QUEUE) or ""
        highest = max(map(int, re.findall(r"\[seq:(\d+)", text)), default=140)
        previous = self.texts.chance.choice([None, *TASK.findall(text)[-1:]])

        for number in range(highest + 1, highest + 3):
            title = self.texts.token()
            if previous:
                self.lines.append((title, previous[1], f"[seq:{number}] [depends:{previous[0]}] {title}\n"))
            else:
                self.lines.append((title, None, f"[seq:{number}] {title}\n"))
            previous = (number, title)

    def append(self) -> None:
        if not self.lines:
            self.plan()
        title, dependency, line = self.lines.pop(0)
        self.journal.depends[title] = dependency
        self.replica.machine.site.trace(f"{self.replica.name} appends to {QUEUE}: {line!r}")
        with self.replica.paused(), open(self.replica.machine.root / QUEUE, "a") as queue:
            queue.write(line)

    def tick(self) -> None:
        ready = [title for title, state in list_tasks(self.replica, self.journal) if state == "ready"]
        for title in sorted(set(ready) - self.journal.ticked)[:1]:
            self.journal.ticked.add(title)
            self.replica.machine.site.trace(f"{self.replica.name} ticks {title} in {QUEUE}")
            with self.replica.paused():
                text = self.replica.read(QUEUE) or ""
                self.replica.write(QUEUE, re.sub(rf"\[ \](.* {title})", r"[x]\1", text))
