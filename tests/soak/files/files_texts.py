"""The texts that agents write: Markdown notes, JSON state, JSON Lines events and a status line."""

import itertools
import json
import random
from typing import NamedTuple

from files_journal import TOKEN

WORDS = """invoice backup calendar deploy garden kettle ledger meeting network orchard parcel quota
    receipt server ticket update voucher weather yield zone""".split()
REPEATED = ["- status: paid\n", "- status: open\n", "- nothing new\n"]
STATUS = "status.txt"
ERRANDS = "errands.md"  # with --recurring


class Change(NamedTuple):
    text: str
    entry: str = ""


class Texts:
    def __init__(self, chance: random.Random) -> None:
        self.chance = chance
        self.numbers = itertools.count(1)

    def token(self) -> str:
        return f"w{next(self.numbers)}w"

    def phrase(self) -> str:
        return " ".join([self.token(), *self.chance.sample(WORDS, 3)])

    def line(self, path: str) -> str:
        if path.endswith(".jsonl"):
            return json.dumps({"event": self.phrase()}) + "\n"
        return f"- {self.phrase()}\n"

    def entry(self) -> str:
        return f"## {self.phrase()}\n\n- {self.phrase()}\n{self.chance.choice(REPEATED)}"

    def new(self, path: str) -> Change:
        if path == STATUS:
            return Change("state: idle\n")
        if path.endswith(".json"):
            return self.change_json("rewrite", "{}")
        if self.chance.random() < 0.05:
            return Change("")
        if path.endswith(".md"):
            entry = self.entry()
            return Change(f"# Notes\n\n{entry}", entry)
        return Change(self.line(path) + self.line(path))

    def change(self, kind: str, path: str, text: str) -> Change:
        if path == STATUS:
            return Change("state: running\n" if "idle" in text else "state: idle\n")
        if path.endswith(".json"):
            return self.change_json(kind, text)

        lines = text.splitlines(keepends=True)
        places = [i for i, line in enumerate(lines) if TOKEN.search(line) and not line.startswith("#")]
        if kind == "append" or not places:
            return self.append(path, text)
        if kind == "rewrite":
            return self.rewrite(path, text)

        place = self.chance.choice(places)
        if kind == "insert":
            lines.insert(place + 1, self.line(path))
        else:
            corrected = TOKEN.sub(self.token(), lines[place])
            lines[place] = self.chance.choice([corrected, self.line(path), ""])
        return Change("".join(lines))

    def append(self, path: str, text: str) -> Change:
        if path.endswith(".md") and self.chance.random() < 0.6:
            entry = self.entry()
            return Change(f"{text}\n{entry}", entry)
        lines = self.line(path) + self.line(path)
        return Change(text + lines, lines)

    def rewrite(self, path: str, text: str) -> Change:
        """Reverses the sections, or starts over."""
        title, *sections = text.split("\n## ")
        if len(sections) < 2 or not text.count("\n\n## ") == len(sections):
            return Change(self.new(path).text)
        return Change("\n## ".join([title, *reversed(sections)]))

    def change_json(self, kind: str, text: str) -> Change:
        state = json.loads(text)
        if kind == "rewrite" or not state:
            state = {key: self.token() for key in self.chance.sample(WORDS, 3)}
        elif kind != "change":
            state[f"key{next(self.numbers)}"] = self.token()
        elif self.chance.random() < 0.2:
            del state[self.chance.choice(sorted(state))]
        else:
            value = self.token()
            state[self.chance.choice(sorted(state))] = self.chance.choice([value, [value], {"last": value}])

        on_one_line = text.count("\n") == 1 or (text == "{}" and self.chance.random() < 0.2)
        return Change(json.dumps(state, indent=None if on_one_line else 2) + "\n")
