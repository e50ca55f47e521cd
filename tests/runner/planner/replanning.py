#!/usr/bin/env python3
"""replanning.py - mixes edits of a plan, edits of its tasks, work and replanning at random.

    STRATA=build/strata tests/runner/planner/replanning.py [FIRST_SEED COUNT]

By its remainder of 4, a seed uses `plan` with a scripted model, or `import` of tasks that have ids, only titles, or
numbers that shift. Each line of the plan has a word of its own. After each replanning:

- A user's edit is still there if the file did not touch that task, and otherwise is there or is named.
- Each changed task is named.
- Work that a user has put on hold is in no task that may start, under whatever number or title.
- Each open line is in a task, or the output names the task that could not take it.
- The tasks are as the preview showed them.
- The same command again changes nothing, though the model answers differently.
"""
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

STRATA = os.path.abspath(os.environ["STRATA"])
ROUNDS = 5
BEGUN = ("claimed", "done")
FIELD_WORDS = {"title": "title", "data": "text", "priority": "priority", "depends": "dependenc", "state": "state|hold"}


class Broken(Exception):
    pass


def require(holds, message):
    if not holds:
        raise Broken(message)


def words_of(text):
    return set(re.findall(r"\bw\d+x\b", text or ""))


@dataclass(eq=False)
class Section:
    """What the file, or the model, makes one task of."""
    key: str
    title: str
    lines: list
    needs: list = field(default_factory=list)
    priority: int = 2
    held: bool = False
    was_held: bool = False
    ticked: bool = False


class World:
    def __init__(self, seed, place):
        self.random = random.Random(seed)
        self.mode = ("plan", "ids", "titles", "numbers")[seed % 4]
        self.place = place
        self.story = []
        self.lines = []  # of the file
        self.count = 0
        self.edits = {}  # by task and field: a function that says whether a task still has the edit
        self.touched = set()  # the words of the sections that the file has changed since the last replanning
        self.order_changed = False
        self.held_by_user = set()  # apart from holds that the file has too, and so may lift
        self.begin()

        # One task stays unfinished, so that the file never passes for a new plan.
        self.anchor = self.new_section()
        self.anchor.held = True
        self.sections = [self.new_section() for _ in range(self.random.randint(3, 5))]

    def begin(self):
        self.strata("init", "--new", "--name", "desk")

    def strata(self, *arguments, may_fail=False):
        done = subprocess.run([STRATA, *map(str, arguments)], cwd=self.place, text=True, stdin=subprocess.DEVNULL,
                              capture_output=True, env={**os.environ, "STRATA_AGENT": "ann", "HOME": str(self.place)})
        if arguments[0] not in ("list", "show"):
            output = "" if "--json" in arguments else done.stdout + done.stderr
            self.story.append(f"$ strata {' '.join(map(str, arguments))}\n{output}")
        require(may_fail or done.returncode == 0, f"exit code {done.returncode}: {done.stderr}")
        return done

    def data(self, *arguments):
        return json.loads(self.strata(*arguments).stdout)["data"]

    def tasks(self):
        numbers = [task["seq"] for task in self.data("list", "--all", "--limit", 0, "--json")]
        fields = ("seq", "key", "title", "data", "state", "priority", "depends", "comments")
        shown = [self.data("show", number, "--json") for number in numbers]
        return {task["seq"]: {name: task.get(name) for name in fields} for task in shown}

    # --- the file

    def word(self):
        self.count += 1
        return f"w{self.count}x"

    def new_section(self):
        name = self.word()
        return Section(f"k{self.count}", f"Build {name}", [f"Do {self.word()}." for _ in range(self.random.randint(1, 3))])

    def write_for_model(self):
        lines, tasks = ["# Shop"], []
        for s in [self.anchor, *self.sections]:
            tasks.append({"id": s.key, "title": s.title, "lines": f"{len(lines) + 1}-{len(lines) + len(s.lines)}",
                          "needs": [need.key for need in s.needs], "person": s.held and "it is risky",
                          **({"priority": s.priority} if s.priority != 2 else {})})
            lines += s.lines
        (self.place / "answer").write_text(json.dumps({"common": "1", "tasks": tasks}))
        return lines

    def answer_differently(self):
        tasks = json.loads((self.place / "answer").read_text())["tasks"]
        for task in tasks:
            task.update(title=f"{task['title']} anew", needs=[], person=False, priority=self.random.randrange(5))
        (self.place / "answer").write_text(json.dumps({"common": "1", "tasks": tasks}))

    def write_list(self):
        lines = ["# Shop", ""]
        for position, s in enumerate([self.anchor, *self.sections], 1):
            title = f"T{position:03} {s.title}" if self.mode == "numbers" else s.title
            marks = [f"[key:{s.key}]"] * (self.mode == "ids") + ["[state:held]"] * (s.held and not s.ticked)
            marks += [f"[priority:{s.priority}]"] * (s.priority != 2)
            marks += [f"[depends:{','.join(need.key for need in s.needs)}]"] * bool(s.needs)
            lines += [" ".join([f"- [{'x' if s.ticked else ' '}]", *marks, title]), ""]
            lines += [f"  {line}" for line in s.lines] + [""]
        return lines

    def remove_section(self, section):
        self.sections.remove(section)
        for other in self.sections:
            if section in other.needs:
                other.needs.remove(section)
                self.touch(other)

    def touch(self, section):
        self.touched |= words_of(" ".join([section.title, *section.lines]))

    def edit_file(self, tasks):
        """A model has to leave the lines of a begun task together, so this one is not given other lines."""
        begun = set().union(*(words_of(t["data"]) for t in tasks.values() if t["state"] in BEGUN))
        free = [s for s in self.sections if self.mode != "plan" or not words_of(" ".join(s.lines)) & begun]
        edit = self.random.choice(["add", "delete", "add line", "delete line", "retitle", "priority", "hold", "order",
                                   "order", "split", "join", "tick", "reword", "reword", "add"])
        if edit == "add" or len(free) < 2:
            self.sections.insert(self.random.randint(0, len(self.sections)), self.new_section())
            return

        s, other = self.random.sample(free, 2)
        self.touch(s)
        if edit == "delete":
            self.remove_section(s)
        elif edit == "add line":
            s.lines.append(f"Also {self.word()}.")
        elif edit == "delete line" and len(s.lines) > 1:
            s.lines.pop(self.random.randrange(len(s.lines)))
        elif edit == "retitle":
            s.title = f"Make {self.word()}" if self.mode == "plan" else f"{s.title} well"
        elif edit == "reword":
            verb = self.random.choice(["Build", "Create", "*Build*"])
            s.title = f"{verb} {s.title.split(' ', 1)[1].rstrip('.')}{self.random.choice(['', '.'])}"
            s.lines = [line.replace("Do ", "Now do ") for line in s.lines]
        elif edit == "priority":
            s.priority = self.random.randrange(5)
        elif edit == "hold":
            s.held, s.was_held = not s.held, True
        elif edit == "tick" and self.mode != "plan":
            s.ticked = True
        elif edit == "order" and self.mode in ("plan", "ids"):
            s.needs = [need for need in self.sections[:self.sections.index(s)] if self.random.random() < 0.4]
            self.order_changed = True
        elif edit == "split" and len(s.lines) > 1 and not s.ticked:
            heir = self.new_section()
            heir.lines = [s.lines.pop()]
            self.sections.append(heir)
        elif edit == "join" and not s.ticked:
            self.touch(other)
            other.lines += s.lines
            self.remove_section(s)

    # --- users and agents

    def edit_task(self, tasks):
        idle = [n for n, t in tasks.items() if n != 1 and t["state"] in ("ready", "waiting", "held")]
        if len(idle) < 2:
            return
        n, other = self.random.sample(idle, 2)
        word = f"u{self.word()[1:-1]}y"
        priority = self.random.choice([p for p in range(5) if p != tasks[n]["priority"]])
        on = self.random.choice(tasks[n]["depends"] or [other])
        state = "open" if tasks[n]["state"] == "held" else "held"

        name, command, holds = self.random.choice([
            ("state", ["update", n, "--state", state], lambda t: (t["state"] == "held") == (state == "held")),
            ("state", ["update", n, "--state", state], lambda t: (t["state"] == "held") == (state == "held")),
            ("state", ["cancel", n], lambda t: t["state"] == "cancelled"),
            ("priority", ["update", n, "--priority", priority], lambda t: t["priority"] == priority),
            ("title", ["update", n, "--title", f"{tasks[n]['title']} {word}"], lambda t: word in t["title"]),
            ("data", ["update", n, "--data", f"{tasks[n]['data']}\nMind {word}."], lambda t: word in (t["data"] or "")),
            (f"comments {word}", ["comment", n, word], lambda t: word in json.dumps(t["comments"])),
            (f"depends {other}", ["dep", "add", n, other], lambda t: other in t["depends"]),
            (f"depends {on}", ["dep", "remove", n, on], lambda t: on not in t["depends"]),
        ])
        if self.strata(*command, may_fail=True).returncode == 0:
            self.edits[n, name] = holds
            if name == "state":
                self.held_by_user.discard(n)
            if "held" in command:
                self.held_by_user.add(n)

    def work(self, tasks):
        ready = [n for n, t in tasks.items() if t["state"] == "ready"]
        claimed = [n for n, t in tasks.items() if t["state"] == "claimed"]
        if claimed:
            self.strata(self.random.choice(["done", "fail"]), claimed[0], may_fail=True)
        elif ready and self.random.random() < 0.15:
            self.strata("run", "--limit", 1, "--attempts", 1, "--", self.random.choice(["true", "false"]), may_fail=True)
        elif ready:
            self.strata("claim", self.random.choice(ready))

    # --- replanning

    def command(self, *options):
        if self.mode == "plan":
            return ["plan", "PLAN.md", *options, "--", "sh", "-c", "cat >/dev/null; cat answer"]
        return ["import", "PLAN.md", *[option for option in options if option != "--yes"]]

    def replan(self, before):
        lines = self.write_for_model() if self.mode == "plan" else self.write_list()
        (self.place / "PLAN.md").write_text("\n".join(lines) + "\n")

        # An edit such as a join may change only the model's answer, and the user has to ask for that.
        asks = ["--split-again"] * bool(self.mode == "plan" and self.touched and lines == self.lines)
        self.lines = lines
        self.story.append("\n".join(lines) + "\n")

        preview = self.data(*self.command("--json", *asks, *["--dry-run"] * (self.mode != "plan")))
        done = self.strata(*self.command("--yes", *asks))
        after = self.tasks()

        def named(number, pattern=""):
            return re.search(rf'#{number} "[^"]*":.*({pattern})', done.stdout + done.stderr)

        held_by_file = set().union(*(words_of(s.title) for s in self.sections if s.was_held))
        if self.mode != "plan":
            self.held_by_user -= {n for n, task in before.items() if words_of(task["title"]) & held_by_file}
        self.check_edits(before, after, named)
        self.check_changes(before, after, named)
        self.check_holds(before, after)
        if preview.get("unchanged"):
            require(after == before, "an unchanged file has changed a task")
        else:
            self.check_lines(after, named)
        if before and not preview.get("unchanged"):
            self.check_preview(preview, after)

        if self.mode == "plan":
            self.answer_differently()
        again = self.data(*self.command("--yes", "--json"))
        require(again["added"] + again["changed"] + again.get("records", 0) == 0 and self.tasks() == after,
                f"the same command again changes something: {again.get('changes')}")
        self.touched, self.order_changed = set(), False
        return after

    def check_edits(self, before, after, named):
        for (n, name), holds in list(self.edits.items()):
            kind = name.split()[0]
            if holds(before[n]) and holds(after[n]):
                continue
            del self.edits[n, name]
            if not holds(before[n]):
                continue

            touched = words_of(f"{before[n]['title']} {before[n]['data']}") & self.touched
            may_change = touched or (kind == "depends" and (self.order_changed or self.touched))
            require(kind != "comments", f"#{n} has lost a comment")
            require(may_change, f"#{n} has lost the user's {kind}, though the file has not changed it")
            require(named(n, FIELD_WORDS[kind] + "|cancelled|takes over"), f"#{n} has lost the user's {kind} without a word")

    def check_changes(self, before, after, named):
        def stored(task):
            return {**task, "state": task["state"].replace("waiting", "ready")}

        for n, task in before.items():
            require(stored(task) == stored(after[n]) or named(n), f"#{n} has changed, but is not named")

    def check_holds(self, before, after):
        def work_of(task):
            return words_of(f"{task.get('title')} {task.get('data')}")

        for n, task in before.items():
            if task["state"] != "held" or n not in self.held_by_user:
                continue
            for heir, other in after.items():
                gained = work_of(other) - (work_of(before.get(heir, {})) if heir != n else set())
                is_free = other["state"] in ("ready", "waiting")
                require(not (is_free and gained & work_of(task)), f"#{heir} has work of #{n}, but not its hold")

    def check_lines(self, after, named):
        for section in self.sections:
            for word in words_of(" ".join(section.lines)) if not section.ticked else []:
                owners = [n for n, t in after.items() if word in words_of(t["data"])]
                is_live = any(after[n]["state"] != "cancelled" or named(n, "stays cancelled") for n in owners)
                refusers = [n for n, t in after.items() if words_of(t["title"]) & words_of(section.title)]
                require(is_live or any(named(n, "does not get") for n in refusers), f"no task has the open line {word}")

    def check_preview(self, preview, after):
        by_key = {task["key"]: task for task in after.values()}
        if self.mode == "plan":
            shown = preview.get("stages", {})
            require(len(shown) == len(self.sections) + 1, "the preview does not have the state of each task")
            require(all(by_key[key]["state"] == stage for key, stage in shown.items()), f"the preview showed {shown}")
        for shown in preview.get("tasks", []):
            task = by_key[shown["key"]]
            state = "open" if task["state"] in ("ready", "waiting", "claimed") else task["state"]
            expected = (shown["title"], shown["state"], 2 if shown["priority"] is None else shown["priority"])
            require(expected == (task["title"], state, task["priority"]), f"the preview showed {shown}, not {task}")
            require(len(shown["depends"]) == len(task["depends"]), f"the preview showed {shown}, not {task}")

    def play(self):
        tasks = self.replan({})
        for _ in range(ROUNDS):
            for _ in range(self.random.randint(1, 4)):
                self.random.choice([self.edit_task, self.edit_task, self.work])(tasks)
                tasks = self.tasks()
            for _ in range(self.random.randint(0, 3)):
                self.edit_file(tasks)
            tasks = self.replan(tasks)


def main(kind=World, seeds=(1, 8)):
    first, count = map(int, sys.argv[1:3]) if len(sys.argv) > 2 else seeds
    failures = 0
    for seed in range(first, first + count):
        print(f"seed {seed}", flush=True)
        with tempfile.TemporaryDirectory() as place:
            world = kind(seed, Path(place))
            try:
                world.play()
            except Broken as broken:
                failures += 1
                if failures == 1:
                    print("\n".join(world.story))
                print(f"seed {seed} ({world.mode}) fails: {broken}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
