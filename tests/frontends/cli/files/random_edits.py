#!/usr/bin/env python3
"""random_edits.py [SEED...] - several writers edit an adopted queue at random places, often from an older text.

After each save, every task and every line of prose that anyone has written must be there exactly once.
"""
import collections
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

STRATA = os.path.abspath(os.environ["STRATA"])
START = """# Queue

Prose p0p of the owner.

## Ready

- [ ] task t1t
  - note p2p
[seq:40] task t3t

## In progress

## Notes

More prose p4p.

## Done

- [x] task t5t
"""
TASK_FORMS = ["- [ ] task {}", "* [ ] task {}", "- [x] task {}", "[seq:{n}] task {}", "- [ ] [seq:{n}] task {}",
              "[agent:bob] task {}"]


class World:
    def __init__(self, seed, directory):
        self.random = random.Random(seed)
        self.directory = directory
        self.file = Path(directory, "QUEUE.md")
        self.written = set(re.findall(r"[pt]\d+[pt]", START))
        self.count = 10
        self.strata("init", "--new")
        self.file.write_text(START)
        self.strata("view", "add", "queue", "--adopt")
        self.buffers = [self.read() for _ in range(3)]

    def strata(self, *words, check=True):
        return subprocess.run([STRATA, *words], cwd=self.directory, check=check, capture_output=True, text=True,
                              env={"PATH": os.environ["PATH"], "STRATA_AGENT": "ann"}).stdout

    def read(self):
        return self.file.read_text().splitlines()

    def tasks(self):
        return json.loads(self.strata("list", "--all", "--limit", "0", "--json"))["data"]

    def tag(self, kind):
        self.count += 1
        tag = f"{kind}{self.count}{kind}"
        self.written.add(tag)
        return tag

    def new_task(self):
        return self.random.choice(TASK_FORMS).format(self.tag("t"), n=self.random.randint(38, 60))

    def edit(self, lines):
        anywhere = self.random.randint(0, len(lines))
        task_lines = [i for i, line in enumerate(lines) if "[seq:" in line and "task t" in line]
        task = self.random.choice(task_lines)
        kind = self.random.choice(["task", "task", "prose", "paragraph", "note", "tick", "move", "heading"])
        if kind == "task":
            lines.insert(anywhere, self.new_task())
        elif kind == "prose":
            lines.insert(anywhere, f"Prose {self.tag('p')} here.")
        elif kind == "paragraph":
            lines[anywhere:anywhere] = ["", f"Paragraph {self.tag('p')} here.", ""]
        elif kind == "note":
            lines.insert(task + 1, f"  - note {self.tag('p')}")
        elif kind == "tick":
            lines[task] = lines[task].replace("[ ]", "[x]", 1)
        elif kind == "move":
            lines.insert(anywhere, lines.pop(task))
        else:
            lines[anywhere:anywhere] = ["", f"## Topic {self.tag('p')}", ""]

    def command(self):
        number = str(self.random.choice(self.tasks())["seq"])
        words = self.random.choice([["claim", number], ["done", number], ["reopen", number], ["release", number]])
        self.strata(*words, check=False)

    def step(self):
        writer = self.random.randrange(len(self.buffers))
        kind = self.random.choice(["fresh", "fresh", "older", "older", "again", "append", "add", "command"])
        if kind == "append":
            with self.file.open("a") as file:
                print(self.new_task(), file=file)
        elif kind == "add":
            self.strata("add", f"task {self.tag('t')}")
        elif kind == "command":
            self.command()
        else:
            lines = self.read() if kind == "fresh" else self.buffers[writer]
            for _ in range(self.random.randint(1, 2)):
                self.edit(lines)
            self.file.write_text("\n".join(lines) + "\n")
            self.tasks()
            self.buffers[writer] = lines if kind == "again" else self.read()

    def faults(self):
        tasks = self.tasks()
        in_state = collections.Counter(re.findall(r"t\d+t", " ".join(t["title"] for t in tasks)))
        in_file = collections.Counter(re.findall(r"[pt]\d+[pt]", self.file.read_text()))
        found = [f"{tag} is {in_file[tag]} times in the file" for tag in self.written if in_file[tag] != 1]
        found += [f"{tag} is {in_state[tag]} tasks" for tag in self.written if tag[0] == "t" and in_state[tag] != 1]
        return found + [f"{t['title']} was cancelled" for t in tasks if t["state"] == "cancelled"]


def main():
    for seed in [int(word) for word in sys.argv[1:]] or range(1, 21):
        with tempfile.TemporaryDirectory() as directory:
            world = World(seed, directory)
            for step in range(30):
                before = world.file.read_text()
                world.step()
                faults = world.faults()
                if faults:
                    print(f"before:\n{before}\nafter:\n{world.file.read_text()}")
                    sys.exit(f"seed {seed}, step {step}: {faults}")


main()
