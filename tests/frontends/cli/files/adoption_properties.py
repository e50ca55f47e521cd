#!/usr/bin/env python3
"""adoption_properties.py - after an adoption, each line of the file is part of a task, or is still in the file.

    STRATA=build/strata tests/frontends/cli/files/adoption_properties.py [--all-forms] [--seeds N]

It adopts seeded queues of its own, and the real ones of ../shared/data (or $STRATA_SHARED/data) if they are there.
A real queue is adopted as it is, and in one other form, or with --all-forms in each. No real queue may be refused.
The oracle knows only the two texts and `strata export --all`."""

import argparse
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
ROOT = Path(__file__).resolve().parents[4]
SHARED = [Path(os.environ.get("STRATA_SHARED", ROOT.parent / "shared")), ROOT.parent.parent / "shared"]

STATES = {"todo": "open", "queued": "open", "done": "done", "complete": "done", "blocked": "blocked"}
STATES |= {"doing": "in_progress", "active": "in_progress"}
FIELD_NAMES = {"status", "depends", "on", "owner", "agent", "priority", "parent", "id", "task", "order", "none", "and"}
LIST_MARK = re.compile(r"^\s*(?:[-*+]|\d+[.)]|#+)\s+(?:\[[ x]\]\s+)?")


# --- the oracle ---


def words(text):
    return set(re.findall(r"[^\W_]+", text.lower()))


def words_of_task(task, tasks):
    """All that a line may say about this task, apart from the names of its fields."""
    linked = [tasks[n] for n in [*task["depends"], task["parent"]] if n in tasks]
    values = [task[name] for name in ("title", "key", "data", "agent", "state", "depends")]
    values += [f"p{task['priority']}", *(other["key"] for other in linked)]
    values += [word for word, state in STATES.items() if state == task["stated"]]
    return words(" ".join(str(value) for value in values if value))


def lost_lines(before, after, tasks):
    """A line that has left the file must belong to the task whose title stands in it, or last stood above it."""
    left = collections.Counter(line.strip() for line in after.splitlines())
    known = {n: words_of_task(task, tasks) for n, task in tasks.items()}
    starts = {n: words(" ".join(task["title"].split()[:2])) for n, task in tasks.items()}
    of_any_task = set().union(*known.values())
    lines = before.splitlines()
    waiting, owner, lost = sorted(tasks), None, []
    for line, below in zip(lines, [*lines[1:], ""]):
        said = words(LIST_MARK.sub("", line))
        if left[line.strip()] > 0 or not said:
            left[line.strip()] -= 1
            continue

        is_table_head = re.fullmatch(r"[-|: ]*\|[-|: ]*", below) is not None
        begun = next((n for n in waiting if starts[n] <= said and said - FIELD_NAMES <= known[n]), None)
        if begun is not None and not is_table_head:
            owner = begun
            waiting.remove(owner)
        if not said - FIELD_NAMES <= (of_any_task if is_table_head else known.get(owner, set())):
            lost.append(line)
    return lost


# --- adopting ---


def adopt(text):
    """Returns the file's new text and the tasks by number, or None and the reason of a refusal."""
    with tempfile.TemporaryDirectory() as directory:
        env = {**os.environ, "HOME": directory, "XDG_STATE_HOME": directory + "/state"}

        def run(*arguments, check=True):
            return subprocess.run([STRATA, *arguments], cwd=directory, env=env, capture_output=True, text=True, check=check)

        file = Path(directory, "QUEUE.md")
        file.write_bytes(text.encode())
        run("init", "--name", "desk")
        adopted = run("view", "add", "queue", "--adopt", check=False)
        rows = [json.loads(line) for line in run("export", "--all").stdout.splitlines()]
        tasks = {row["seq"]: row for row in rows if row["type"] == "task"}
        if adopted.returncode != 0:
            assert not tasks and file.read_bytes() == text.encode(), "a refusal has changed something"
            return None, adopted.stderr

        for task in tasks.values():
            task["stated"] = "open" if task["state"] in ("ready", "waiting") else task["state"]
        return file.read_text(), tasks


def check(name, text, may_be_refused=False):
    after, tasks = adopt(text)
    if after is None and may_be_refused and "is not understood" in tasks:
        return None
    if after is None:
        sys.exit(f"{name} was refused: {tasks}\n{text[:2000]}")

    lost = lost_lines(text, after, tasks)
    if lost:
        sys.exit(f"{name} has lost {lost[:5]}\n{text[:2000]}\n--- became ---\n{after[:2000]}")
    return tasks


# --- other forms of a queue ---


def with_bullets(sign):
    return lambda text: re.sub(r"(?m)^(\s*)- ", rf"\1{sign} ", text)


def with_numbers(sign, indent):
    """Headings such as `## PR-1: title`, and items with a box, become numbered entries."""

    def change(text):
        lines, number, is_in_entry = [], 0, False
        for line in text.split("\n"):
            entry = re.match(r"## (?=[A-Z]+-\S+: )|- (?=\[[ x]\] )", line)
            if entry:
                number += 1
                is_in_entry = line[0] == "#"
                line = f"{number}{sign} {line[entry.end():]}"
            elif is_in_entry and line.startswith("- "):
                line = indent + line
            lines.append(line)
        return "\n".join(lines)

    return change


FORMS = {
    "CRLF": lambda text: text.replace("\n", "\r\n"),
    "no last newline": lambda text: text.rstrip("\n"),
    "stars": with_bullets("*"),
    "pluses": with_bullets("+"),
    "1)": with_numbers(")", ""),
    "1. indented": with_numbers(".", "   "),
    "1. without blank lines": lambda text: with_numbers(".", "")(text).replace("\n\n", "\n"),
}


def summary(tasks):
    return [(task["title"], task["state"], task["depends"]) for task in tasks.values()]


def check_real(all_forms):
    data = next((shared / "data" for shared in SHARED if (shared / "data/queue-md").is_dir()), None)
    if data is None:
        print("no real queues in ../shared/data: skipped")
        return

    files = sorted([*data.glob("queue-md/*.md"), *data.glob("agent-files/*.md")])
    count = 0
    for index, file in enumerate(files):
        text = file.read_text()
        tasks = check(file.name, text)
        for form in FORMS if all_forms else [list(FORMS)[index % len(FORMS)]]:
            other = check(f"{file.name} ({form})", FORMS[form](text))
            count += 1
            if file.parent.name == "queue-md":
                assert len(tasks) == text.count("- Status:"), file.name
                assert summary(other) == summary(tasks), f"{file.name} ({form}) has other tasks"
    print(f"{len(files)} real files and {count} other forms: none refused, no line lost")


# --- seeded queues ---

# How the title of an entry begins, and how each line below it does.
LAYOUTS = [("{n}) ", "- "), ("{n}. ", "   * "), ("{n}. ", "  - "), ("{n}) ", ""), ("1. ", "+ "), ("{n})\xa0", "- "), ("### ", "- ")]
# Strata takes these for no entries, or for contradictory ones.
ODD_LAYOUTS = [("", "- "), ("- ", "  - "), ("- ", "- "), ("- [x] ", "  - "), ("- [ ] [agent:eve] ", "  ")]
REMARKS = [
    "Owner: ann",
    "Owner: tbd, ask w{n}",
    "Priority: P1",
    "Priority: none - see w{n}",
    "Parent: EPIC-{n}",
    "Blocks: none; maybe w{n}",
    "Files: w{n}.c",
    "Owner: [bob](https://example.org/w{n})",
    "Owner: bob <!-- w{n} -->",
]


def seeded_queue(rng, layout):
    """Returns the text, and the summary of the tasks that it means."""
    lines, meant = ["# Queue", "", rng.choice(["## Garden", "## Ready", "Ask before you buy."]), ""], []
    gap = rng.choice([[], [""]])
    for n in range(1, rng.randint(3, 12)):
        title = f"GAR-{n}: sow bed b{n}"
        status = rng.choice(["TODO", "DONE", "DOING", "Blocked"])
        depends = sorted(rng.sample(range(1, n), rng.randint(0, min(2, n - 1))))
        names = " and ".join(f"GAR-{other}" for other in depends) or "none,"
        fields = [f"Status: {status}", f"Depends on: {names}" + rng.choice(["", "", f" in spring w{n}"])]
        fields += [remark.format(n=n) for remark in rng.sample(REMARKS, rng.randint(0, 1))]
        if layout[1].strip():
            rng.shuffle(fields)  # without a bullet, other text would continue the title
        lines += [layout[0].format(n=n) + title, *(layout[1] + field for field in fields), *gap]
        meant.append((title, STATES[status.lower()], depends))
    return rng.choice(["\n", "\r\n"]).join([*lines, ""]), meant


def check_seeded(seeds):
    refused = 0
    for seed in range(seeds):
        layout = (LAYOUTS + ODD_LAYOUTS)[seed % len(LAYOUTS + ODD_LAYOUTS)]
        text, meant = seeded_queue(random.Random(seed), layout)
        tasks = check(f"seed {seed}", text, may_be_refused=layout in ODD_LAYOUTS)
        refused += tasks is None
        if layout in LAYOUTS:
            got = [(task["title"], task["stated"], sorted(task["depends"])) for task in tasks.values()]
            assert got == meant, f"seed {seed}:\n{text}\n{got}"
    print(f"{seeds} seeded queues: {refused} odd ones refused, no line lost")


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    parser.add_argument("--all-forms", action="store_true")
    parser.add_argument("--seeds", type=int, default=60)
    options = parser.parse_args()
    check_seeded(options.seeds)
    check_real(options.all_forms)
