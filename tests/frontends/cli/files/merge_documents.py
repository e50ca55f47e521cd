"""merge_documents.py - the documents of merge_properties.py, and how each format writes and reads them.

A document is a tree of entries. An entry has a name such as k17, by which edits find it, and mostly a value such as v18.
Each appears once in a file. Some lines, such as "- done", have neither, and repeat.
"""
import csv
import io
import json
import random
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any

WORDS = """amber basket candle desk engine ferry garden harbor invoice jacket kettle ladder market needle orchard parcel quarry
river saddle ticket umbrella valley window yard zebra anchor bridge cellar drawer eagle fence glove hammer island jungle
kitchen lantern mirror napkin oven pillow quilt roof stamp tunnel uniform violin wallet café naïve""".split()
NAME = re.compile(r"(?<![a-z])k\d+")
VALUE = re.compile(r"\bv\d+\b")
LONG_AGO, PAST, FUTURE = 1_200_000_000, 1_700_000_000, 4_000_000_000  # Unix times


def first_match(pattern: re.Pattern[str], text: str) -> str:
    found = pattern.search(text)
    return found[0] if found else ""


def time_member(key: str, seconds: int) -> str:
    if key.startswith("unix"):
        return f"{key}: {seconds}"
    return f"{key}: {datetime.fromtimestamp(seconds, timezone.utc):%Y-%m-%dT%H:%M:%SZ}"


@dataclass
class Entry:
    head: str  # its own lines, without indentation
    children: list["Entry"] = field(default_factory=list)

    @property
    def name(self) -> str:
        return first_match(NAME, self.head)

    @property
    def value(self) -> str:
        return first_match(VALUE, self.head)

    def walk(self) -> Iterator[tuple["Entry", "Entry"]]:
        """Each entry below this one, after its parent."""
        for child in self.children:
            yield self, child
            yield from child.walk()

    def paths(self) -> list[tuple[str, ...]]:
        """The head of each entry below this one, after those of its parents."""
        return [(child.head, *path) for child in self.children for path in [(), *child.paths()]]

    def copy(self) -> "Entry":
        return Entry(self.head, [child.copy() for child in self.children])


class Format:
    """Each file has its own, which numbers its names and values. The methods raise ValueError for an invalid text."""

    extension = ""
    is_data = False  # in a conflict, the file shows only one version

    def __init__(self, rng: random.Random) -> None:
        self.rng, self.count = rng, 0

    def number(self) -> int:
        self.count += 1
        return self.count

    def name(self) -> str:
        return f"k{self.number()}"

    def value(self) -> str:
        return f"v{self.number()}"

    def words(self) -> str:
        return " ".join(self.rng.sample(WORDS, 3))

    def phrase(self) -> str:
        return f"{self.name()} {self.words()} {self.value()}"

    def time(self, key: str, start: int = PAST) -> str:
        """A member whose time is later than all earlier ones from that start."""
        return time_member(key, start + 60 * self.number())

    def scalar_member(self) -> Entry:
        if self.rng.random() < 0.7:
            return Entry(f"{self.name()}: {self.words()} {self.value()}")
        return Entry(self.time(f"{self.rng.choice(['unix', 'time'])}_run_{self.name()}"))

    def fill(self, parent: Entry, least: int, most: int, depth: int = 0) -> Entry:
        parent.children += [self.new_child(parent, depth) for _ in range(self.rng.randint(least, most))]
        return parent

    def blank(self) -> Entry:
        """What all files of the format begin with."""
        return Entry("")

    def document(self) -> Entry:
        root = self.blank()
        self.fill(root.children[0] if root.children else root, 5, 8)
        return root

    def holds(self, entry: Entry) -> str:
        """The kind of children that it can have; empty: none."""
        raise NotImplementedError

    def new_child(self, parent: Entry, depth: int) -> Entry:
        raise NotImplementedError

    def new_record(self, name: str) -> Entry | None:
        """An entry with that id, if the format has ids."""
        return None

    def write(self, root: Entry) -> str:
        raise NotImplementedError

    def read(self, text: str) -> Entry:
        raise NotImplementedError


def indented(entry: Entry, indent: str = "") -> str:
    own = "".join(f"{indent}{line}\n" for line in entry.head.split("\n"))
    return own + "".join(indented(child, indent + "  ") for child in entry.children)


def add_indented(parent: Entry, line: str) -> None:
    while line.startswith("  "):
        if not parent.children:
            raise ValueError(f"nothing is above {line!r}")
        parent, line = parent.children[-1], line[2:]
    parent.children.append(Entry(line))


def check_keys(parent: Entry) -> None:
    keys = [child.head.split(":")[0] for child in parent.children]
    if len(set(keys)) < len(keys):
        raise ValueError(f"a key appears twice: {keys}")


class Markdown(Format):
    """The root has the front matter, if any, and the title, which has the sections."""

    extension = "md"

    def blank(self) -> Entry:
        return Entry("", [Entry("# Notes")])

    def document(self) -> Entry:
        root = super().document()
        if self.rng.random() < 0.5:
            root.children.insert(0, self.fill(Entry("---"), 2, 4))
        return root

    def holds(self, entry: Entry) -> str:
        if entry.head == "---":
            return "members"
        if entry.head.startswith("#"):
            return "blocks" if entry.head.startswith("##") else "sections"
        return "items" if entry.head.startswith("- ") and entry.name else ""

    def new_child(self, parent: Entry, depth: int) -> Entry:
        holds, luck = self.holds(parent), self.rng.random()
        if holds == "members":
            return self.scalar_member()
        if holds == "sections":
            section = self.fill(Entry(f"## {self.phrase()}"), 1, 4)
            section.children += [Entry("- done")] * (luck < 0.4)
            return section
        if holds == "blocks" and luck < 0.1:
            return Entry(f"```sh\n# {self.phrase()}\n\nmake\n```")
        if holds == "blocks" and luck < 0.2:
            return Entry(f"The {self.phrase()}.")

        item = Entry(f"- {self.rng.choice(['', '[ ] ', '[ ] '])}{self.phrase()}")
        if depth < 2 and luck > 0.7:
            self.fill(item, 1, 2, depth + 1)
            item.children += [Entry("- done")] * (luck > 0.85)
        return item

    def write(self, root: Entry) -> str:
        text = ""
        for entry in root.children:
            if entry.head == "---":
                text += "---\n" + "".join(map(indented, entry.children)) + "---\n"
            else:
                text += self.write_section(entry)
        return text

    def write_section(self, section: Entry) -> str:
        text, is_in_list = section.head + "\n", False
        for child in section.children:
            is_item = child.head.startswith("- ")
            text += "" if is_item and is_in_list else "\n"
            text += self.write_section(child) if child.head.startswith("#") else indented(child)
            is_in_list = is_item
        return text

    def read(self, text: str) -> Entry:
        root = Entry("")
        if front := re.match(r"---\n(.*?)^---\n", text, re.S | re.M):
            root.children.append(Entry("---", [Entry(line) for line in front[1].splitlines()]))
            check_keys(root.children[0])
            text = text[front.end():]

        title = section = root
        previous = ""
        for block in re.findall(r"^```sh\n.*?^```$|^[^\n]*$", text, re.S | re.M):
            if block.startswith("# "):
                root.children.append(title := Entry(block))
                section = title
            elif block.startswith("## "):
                title.children.append(section := Entry(block))
            elif block.startswith("The ") and previous.lstrip().startswith("- "):
                raise ValueError(f"{block!r} has become a part of the item above it")
            elif block:
                add_indented(section, block)
            previous = block
        return root


class Separated(Format):
    """Entries of one or two lines, with a separator between them."""

    extension = "md"

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self.separator = rng.choice(["§\n", "\n---\n\n"])

    def holds(self, entry: Entry) -> str:
        return "" if entry.head else "paragraphs"

    def new_child(self, parent: Entry, depth: int) -> Entry:
        remark = self.rng.choice(["", "", "", "\nIt is done."])
        return Entry(f"The {self.phrase()}.{remark}")

    def write(self, root: Entry) -> str:
        return self.separator.join(map(indented, root.children))

    def read(self, text: str) -> Entry:
        heads = [part.strip() for part in text.split(self.separator.strip() + "\n")]
        if not all(heads):
            raise ValueError("a separator is left over")
        return Entry("", [Entry(head) for head in heads])


class Yaml(Format):
    """A key says what its value is. An element is a scalar, a record with an id, or a job without one."""

    extension = "yaml"
    is_data = True

    def holds(self, entry: Entry) -> str:
        if entry.head.startswith("list_"):
            return "elements"
        return "members" if entry.head.startswith(("map_", "- id:")) or not entry.head else ""

    def new_record(self, name: str) -> Entry:
        return Entry(f"- id: {name}", [self.scalar_member() for _ in range(2)])

    def new_child(self, parent: Entry, depth: int) -> Entry:
        luck = self.rng.random()
        if self.holds(parent) == "members":
            if depth < 2 and luck < 0.45:
                kind = self.rng.choice(["map", "list_of_texts", "list_of_records", "list_of_jobs"])
                return self.fill(Entry(f"{kind}_{self.name()}:"), 1, 4, depth + 1)
            return self.scalar_member()
        if "records" in parent.head:
            return self.new_record(self.name())
        if "jobs" in parent.head:
            fields = [Entry(f"{key}: {self.value()}") for key in ("state", "owner")]
            return Entry(f"- job: {self.name()} {self.words()}", fields)
        return Entry(f"- {self.phrase()}")

    def write(self, root: Entry) -> str:
        root = root.copy()
        for _, entry in root.walk():
            if entry.head.endswith(":") and not entry.children:
                entry.head += " []" if entry.head.startswith("list_") else " {}"
        return "".join(map(indented, root.children))

    def read(self, text: str) -> Entry:
        root = Entry("")
        for line in text.splitlines():
            add_indented(root, line)
        for entry in [root] + [entry for _, entry in root.walk()]:
            if entry.head.endswith((" []", " {}")) and not entry.children:
                entry.head = entry.head[:-3]
            if entry.children and entry.head and not re.match(r"- \w+: |.*:$", entry.head):
                raise ValueError(f"{entry.head!r} has a value and entries")
            if self.holds(entry) != "elements":
                check_keys(entry)
        return root


class Json(Yaml):
    extension = "json"

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self.indent = rng.choice([None, 2, 2])

    def members(self, entries: list[Entry]) -> dict[str, Any]:
        members: dict[str, Any] = {}
        for entry in entries:
            key, _, value = entry.head.removeprefix("- ").partition(":")
            if value:
                members[key] = int(value) if key.startswith("unix") else value.strip()
            elif key.startswith("list_"):
                members[key] = [self.element(child) for child in entry.children]
            else:
                members[key] = self.members(entry.children)
        return members

    def element(self, entry: Entry) -> Any:
        return self.members([entry, *entry.children]) if ":" in entry.head else entry.head.removeprefix("- ")

    def write(self, root: Entry) -> str:
        return json.dumps(self.members(root.children), indent=self.indent, ensure_ascii=False) + "\n"

    def entries(self, value: Any) -> list[Entry]:
        """An object is a tuple of pairs, which keeps a key that repeats."""
        if isinstance(value, list):
            return [self.element_entry(element) for element in value]
        parent = Entry("")
        for key, inner in value:
            is_scalar = not isinstance(inner, (list, tuple))
            parent.children.append(Entry(f"{key}: {inner}") if is_scalar else Entry(f"{key}:", self.entries(inner)))
        check_keys(parent)
        return parent.children

    def element_entry(self, element: Any) -> Entry:
        if isinstance(element, str):
            return Entry(f"- {element}")
        first, *others = sorted(self.entries(element), key=lambda entry: not entry.head.startswith(("id:", "job:")))
        return Entry(f"- {first.head}", others)

    def read(self, text: str) -> Entry:
        return Entry("", self.entries(json.loads(text, object_pairs_hook=tuple)))


class JsonLines(Format):
    extension = "jsonl"

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self.key = rng.choice(["id", "event"])

    def holds(self, entry: Entry) -> str:
        return "" if entry.head else "rows"

    def row(self, name: str) -> Entry:
        text = " ".join(self.words().replace(" ", "") for _ in range(3))  # rare words, since all rows have the same keys
        return Entry(json.dumps({self.key: name, "text": text, "state": self.value()}, ensure_ascii=False))

    def new_record(self, name: str) -> Entry | None:
        return self.row(name) if self.key == "id" else None

    def new_child(self, parent: Entry, depth: int) -> Entry:
        return self.row(self.name())

    def write(self, root: Entry) -> str:
        return "".join(entry.head + "\n" for _, entry in root.walk())

    def read(self, text: str) -> Entry:
        for line in text.splitlines():
            json.loads(line)
        return Entry("", [Entry(line) for line in text.splitlines()])


class Csv(JsonLines):
    """The root has the header, which has the rows."""

    extension = "csv"

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self.separator = rng.choice(",,;")
        self.header = self.separator.join([self.key, "text", "state"])

    def blank(self) -> Entry:
        return Entry("", [Entry(self.header)])

    def holds(self, entry: Entry) -> str:
        return "rows" if entry.head == self.header else ""

    def row(self, name: str) -> Entry:
        text = self.rng.choice(["{}", "{}", '"{}, ""soon"""', '"{}\nand more\nof it"']).format(self.words())
        return Entry(self.separator.join([name, text, self.value()]))

    def read(self, text: str) -> Entry:
        if {len(row) for row in csv.reader(io.StringIO(text), delimiter=self.separator)} != {3}:
            raise ValueError("a row does not have three cells")
        header, *rows = re.findall(r'((?:[^"\n]|"[^"]*")+)\n', text)
        return Entry("", [Entry(header, [Entry(row) for row in rows])])


FORMATS = {"markdown": Markdown, "separated": Separated, "yaml": Yaml, "json": Json, "jsonl": JsonLines, "csv": Csv}
