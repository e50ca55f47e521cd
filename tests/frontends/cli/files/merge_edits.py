"""merge_edits.py - plans the concurrent edits of one file for merge_properties.py, and knows what they mean.

A plan has independent edits, which touch different entries, and so have one right result. Some are made by several
replicas alike. It may also have one dispute: edits that no merge may settle alone.
"""
import itertools
import random
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from merge_documents import FUTURE, LONG_AGO, PAST, Entry, Format, time_member

SIDES = "abc"
Change = Callable[[Entry], None]  # of a document, in place


@dataclass(eq=False)
class Edit:
    side: str
    change: Change
    is_draft: bool = False  # it is saved, but the side's next edit replaces it
    is_disputed: bool = False


@dataclass
class Dispute:
    kind: str
    names: set[str]  # of the entries that it is about
    has_exact_answers: bool  # each answer gives what one side meant
    can_go_on: bool = False  # each version is an entry of its own, which later saves can rewrite


def is_recent_time(entry: Entry) -> bool:
    key = entry.head.split(":")[0]
    return key.startswith(("time_", "unix_")) and time_member(key, PAST) < entry.head < time_member(key, FUTURE)


# --- changes


def label(entry: Entry) -> str:
    return entry.name or entry.head


def find(root: Entry, wanted: str) -> list[tuple[Entry, Entry]]:
    """The entries with that label, after their parents."""
    return [(parent, entry) for parent, entry in [(root, root), *root.walk()] if label(entry) == wanted]


def replace(name: str, old: str, new: str) -> Change:
    def change(root: Entry) -> None:
        for _, entry in find(root, name)[:1]:
            for part in [entry, *entry.children]:
                part.head = part.head.replace(old, new)
    return change


def set_head(name: str, head: str) -> Change:
    def change(root: Entry) -> None:
        find(root, name)[0][1].head = head
    return change


def advance(name: str, head: str) -> Change:
    def change(root: Entry) -> None:
        entry = find(root, name)[0][1]
        entry.head = max(entry.head, head)
    return change


def remove(name: str) -> Change:
    def change(root: Entry) -> None:
        for parent, entry in find(root, name):
            parent.children.remove(entry)
    return change


def insert(parent: Entry, index: int, entries: list[Entry]) -> Change:
    """In front of the first that is left of the entries from `index` on."""
    parent_label, later = label(parent), {entry.name for entry in parent.children[index:] if entry.name}

    def change(root: Entry) -> None:
        siblings = find(root, parent_label)[0][1].children
        if entries[0].name and any(sibling.head == entries[0].head for sibling in siblings):
            return  # another replica has made the same addition
        at = next((i for i, sibling in enumerate(siblings) if sibling.name in later), len(siblings))
        siblings[at:at] = [entry.copy() for entry in entries]
    return change


def append_again(parent: Entry, index: int, new: Entry) -> Change:
    """Each side's entry stays, but a heading appears once."""
    def change(root: Entry) -> None:
        found = find(root, new.name)
        if not found:
            insert(parent, index, [new])(root)
        elif new.head.startswith("#"):
            found[0][1].children += new.copy().children
        else:
            siblings = found[0][0].children
            siblings.insert(siblings.index(found[0][1]), new.copy())
    return change


def is_listed(entry: Entry) -> bool:
    return entry.head.startswith(("- ", "```"))


def move(name: str, parent: Entry, index: int) -> Change:
    def change(root: Entry) -> None:
        entry = find(root, name)[0][1]
        remove(name)(root)
        insert(parent, index, [entry])(root)
    return change


class Plan:
    """Each method that plans something does nothing if the document has no free entry for it."""

    def __init__(self, form: Format, base: Entry | None, rng: random.Random) -> None:
        self.form, self.rng = form, rng
        self.is_new, self.base = base is None, base or form.blank()
        self.edits: list[Edit] = []
        self.kinds: list[str] = []
        self.dispute: Dispute | None = None
        self.runs: list[tuple[list[Entry], list[Entry]]] = []  # entries that were added together, and their neighbours

        self.parents = {id(entry): parent for parent, entry in self.base.walk()}
        self.taken: set[int] = set()  # entries that an edit changes, with all below them
        self.pinned: set[int] = set()  # entries that must stay, since an edit relies on them
        self.closed: set[tuple[int, int]] = set()  # the places in a parent where nothing more may be added
        self.filled: set[int] = set()  # the parents that get something new

    def meant(self, is_wanted: Callable[[Edit], bool]) -> Entry:
        root = self.base.copy()
        for edit in self.edits:
            if is_wanted(edit) and not edit.is_draft:
                edit.change(root)
        return root

    def whole_runs(self) -> list[list[Entry]]:
        """Next to a changed entry, a run could be that entry's new text. Then it need not stay whole."""
        return [run for run, neighbours in self.runs if not self.taken & set(map(id, neighbours))]

    # --- finding room for an edit

    def choose(self, is_fit: Callable[[Entry], object]) -> Entry | None:
        entries = [self.base] + [entry for _, entry in self.base.walk()]
        labels = [label(entry) for entry in entries]
        fit = [e for e in entries if id(e) not in self.taken and labels.count(label(e)) == 1 and is_fit(e)]
        return self.rng.choice(fit) if fit else None

    def pin(self, entry: Entry | None) -> None:
        while entry is not None:
            self.pinned.add(id(entry))
            entry = self.parents.get(id(entry))

    def take(self, is_fit: Callable[[Entry], object] = bool) -> Entry | None:
        """One entry for an edit of its own. One of its siblings stays, unless it is in a list."""
        entry = self.choose(lambda e: e.name and id(e) not in self.pinned and is_fit(e))
        if entry is None:
            return None
        self.taken |= {id(entry)} | {id(inner) for _, inner in entry.walk()}
        parent = self.parents[id(entry)]
        self.pin(parent)
        if self.form.holds(parent) != "elements":
            self.pin(next((e for e in parent.children if id(e) not in self.taken), None))
        return entry

    def place_of(self, entry: Entry) -> tuple[Entry, int]:
        parent = self.parents[id(entry)]
        return parent, [id(child) for child in parent.children].index(id(entry))

    def take_apart(self, is_fit: Callable[[Entry], object] = bool) -> Entry | None:
        """An entry that several sides touch. What they added next to it could count as its new text, so they add nothing."""
        entry = self.take(is_fit)
        if entry is not None:
            parent, index = self.place_of(entry)
            self.close(parent, range(index - 1, index + 3))
            for neighbour in parent.children[max(index - 1, 0):index + 2]:
                self.pin(neighbour)
        return entry

    def close(self, parent: Entry, indexes: Iterable[int]) -> None:
        self.closed |= {(id(parent), index) for index in indexes}

    def open_places(self, parent: Entry) -> list[int]:
        """A line that repeats gives no certain place."""
        places = [i for i, entry in enumerate(parent.children) if entry.name] + [len(parent.children)]
        return [index for index in places if (id(parent), index) not in self.closed]

    def place(self, is_fit: Callable[[Entry], object] = bool) -> tuple[Entry, int] | None:
        parent = self.choose(lambda e: self.form.holds(e) and self.open_places(e) and is_fit(e))
        if parent is None:
            return None
        self.pin(parent)
        self.filled.add(id(parent))
        places = self.open_places(parent)
        return parent, self.rng.choice([places[-1], self.rng.choice(places)])

    def destination(self, entry: Entry, but: Entry | None = None) -> tuple[Entry, int] | None:
        home = self.parents[id(entry)]
        return self.place(lambda e: self.is_alike(e, home) and e is not home and e is not but)

    def is_alike(self, one: Entry, other: Entry) -> bool:
        if self.form.is_data:
            return one.head.split("_")[:3] == other.head.split("_")[:3]
        return self.form.holds(one) == self.form.holds(other)

    def can_move(self, entry: Entry) -> bool:
        return entry.head.startswith("- ") and self.form.holds(self.parents[id(entry)]) in ("blocks", "elements")

    def sides(self, least: int = 2, most: int = 3) -> list[str]:
        return self.rng.sample(SIDES, self.rng.randint(least, most))

    def add(self, side: str, change: Change) -> None:
        self.edits.append(Edit(side, change))

    def rewritten(self, entry: Entry) -> str:
        return entry.head.replace(entry.value, self.form.value())

    # --- independent edits

    def add_run(self, side: str, parent: Entry, index: int) -> None:
        run = [self.form.new_child(parent, 1) for _ in range(self.rng.randint(1, 3))]
        if self.form.holds(parent) in ("blocks", "items") and self.rng.random() < 0.4:
            run.append(Entry("- done"))
        self.runs.append((run, parent.children[max(index - 1, 0):index + 1]))
        self.add(side, insert(parent, index, run))

    def additions(self) -> None:
        if place := self.place():
            for side in self.sides(1):
                self.add_run(side, *place)

    def addition_and_remark(self) -> None:
        """One side adds an entry, and another adds something below the entry before it."""
        def ends_with_parent(entry: Entry) -> bool:
            last = entry.children[-1] if entry.children else None
            return last is not None and self.choose(lambda e: e is last and self.form.holds(e)) is not None

        one, other = self.sides(2, 2)
        outer = self.place(ends_with_parent)
        if outer is None:
            return
        parent = outer[0]
        if inner := self.place(lambda e: e is parent.children[-1]):
            self.add_run(one, parent, self.open_places(parent)[-1])
            self.add_run(other, inner[0], self.open_places(inner[0])[-1])

    def rewrite(self) -> None:
        if entry := self.take(lambda e: e.value):
            side = self.rng.choice(SIDES)
            self.edits.append(Edit(side, set_head(entry.name, self.rewritten(entry)), is_draft=True))
            self.add(side, set_head(entry.name, self.rewritten(entry)))

    def removal(self) -> None:
        if entry := self.take():
            self.add(self.rng.choice(SIDES), remove(entry.name))

    def ticks(self) -> None:
        for _ in range(3):
            if entry := self.choose(lambda e: e.head.startswith("- [ ]")):
                self.pin(entry)
                for side in self.sides(1):
                    self.add(side, set_head(entry.name, entry.head.replace("[ ]", "[x]")))

    def moving(self) -> None:
        entry = self.take(lambda e: id(e) in self.parents and self.can_move(e))
        if entry and (place := self.destination(entry)):
            self.add(self.rng.choice(SIDES), move(entry.name, *place))

    def reordering(self) -> None:
        """No text tells which of two siblings has passed the other, so they all stay as they are."""
        def is_untouched(parent: Entry) -> bool:
            is_free = all(child.name and id(child) not in self.taken for child in parent.children)
            return is_free and len(parent.children) > 2 and id(parent) not in self.filled

        if parent := self.choose(lambda e: self.form.holds(e) not in ("", "members") and is_untouched(e)):
            self.filled.add(id(parent))
            self.close(parent, range(len(parent.children) + 1))
            for child in parent.children:
                self.pin(child)
            self.add(self.rng.choice(SIDES), move(self.rng.choice(parent.children[1:]).name, parent, 0))

    def later_times(self) -> None:
        if entry := self.take(is_recent_time):
            key = entry.head.split(":")[0]
            for side in self.sides():
                self.add(side, advance(entry.name, self.form.time(key)))

    # --- edits that agree

    def same_rewrites(self) -> None:
        """All change one entry alike, and each may change a neighbour too."""
        if entry := self.take_apart(lambda e: e.value):
            parent, index = self.place_of(entry)
            sides, head = self.sides(), self.rewritten(entry)
            for side in sides:
                self.add(side, set_head(entry.name, head))
            for side, neighbour in zip(sides, parent.children[max(index - 1, 0):index + 2:2]):
                if neighbour is not entry and neighbour.value and not neighbour.children:
                    self.taken.add(id(neighbour))
                    self.add(side, set_head(neighbour.name, self.rewritten(neighbour)))

    def same_removal(self) -> None:
        """A line that repeats could have moved into some addition, which would be a reason to ask."""
        if entry := self.take_apart(lambda e: "done" not in "".join(itertools.chain([e.head], *e.paths()))):
            for side in self.sides():
                self.add(side, remove(entry.name))

    def counts_twice(self, parent: Entry, index: int) -> bool:
        """Whether an addition is appended, and has no key or id."""
        holds = self.form.holds(parent)
        if self.form.is_data or holds == "members" or getattr(self.form, "key", "") == "id":
            return False
        if index == len(parent.children) or holds == "sections":
            return True
        follows_list = index > 0 and is_listed(parent.children[index - 1])
        return is_listed(parent.children[index]) != follows_list

    def same_addition(self) -> None:
        """With other new lines next to it, it would be a part of two different runs, and stay in both."""
        if place := self.place():
            parent, index = place
            new = self.form.new_child(parent, 1)
            new.head = new.head.removesuffix("\nIt is done.")
            if new.head.startswith("#"):
                new.children = [Entry(new.children[0].head)]
            root = self.base.copy()
            insert(parent, index, [new])(root)
            at = [entry.name for _, entry in root.walk()].index(new.name)
            for neighbour in [entry for _, entry in self.base.walk()][max(at - 1, 0):at + 1]:
                self.pin(neighbour)
            for entry in [self.base] + [entry for _, entry in self.base.walk()]:
                if id(entry) in self.pinned:
                    self.filled.add(id(entry))
                    self.close(entry, range(len(entry.children) + 1))
            change = append_again(parent, index, new) if self.counts_twice(parent, index) else insert(parent, index, [new])
            for side in self.sides():
                self.add(side, change)

    # --- disputes

    def argue(self, kind: str, entries: list[Entry], changes: list[Change], has_exact_answers: bool = True) -> None:
        self.dispute = Dispute(kind, {entry.name for entry in entries}, has_exact_answers)
        for side, change in zip(self.sides(3), changes):
            self.edits.append(Edit(side, change, is_disputed=True))

    def two_rewrites(self) -> None:
        if entry := self.take_apart(lambda e: e.value and not e.children):
            self.argue("rewrites", [entry], [set_head(entry.name, self.rewritten(entry)) for _ in self.sides()])
            assert self.dispute
            self.dispute.can_go_on = not entry.head.endswith("It is done.")
            self.edits.insert(0, Edit(self.edits[-1].side, set_head(entry.name, self.rewritten(entry)), is_draft=True))

    def rewrite_and_removal(self) -> None:
        if entry := self.take_apart(lambda e: e.value and not e.children):
            self.argue("rewrite and removal", [entry], [set_head(entry.name, self.rewritten(entry)), remove(entry.name)])

    def move_and_other(self) -> None:
        entry = self.take_apart(lambda e: id(e) in self.parents and self.can_move(e))
        place = entry and self.destination(entry)
        if not entry or not place:
            return
        self.close(place[0], range(len(place[0].children) + 1))
        others = [remove(entry.name)]
        if entry.value:
            others.append(set_head(entry.name, self.rewritten(entry)))
        if elsewhere := self.destination(entry, but=place[0]):
            self.close(elsewhere[0], range(len(elsewhere[0].children) + 1))
            others += [move(entry.name, *elsewhere)] * 2
        self.argue("move", [entry], [move(entry.name, *place), self.rng.choice(others)], has_exact_answers=False)

    def parent_and_child(self) -> None:
        if entry := self.take_apart(self.form.holds):
            above = set_head(entry.name, self.rewritten(entry)) if entry.value else remove(entry.name)
            below = insert(entry, len(entry.children), [self.form.new_child(entry, 2)])
            changes = [self.rng.choice([above, remove(entry.name)]), below]
            self.argue("parent and child", [entry], changes, has_exact_answers=self.form.is_data)

    def add_rivals(self, kind: str, parent: Entry | None, rivals: list[Entry], has_exact_answers: bool = True) -> None:
        if parent is not None:
            self.pin(parent)
            self.filled.add(id(parent))
            changes = [insert(parent, self.rng.choice(self.open_places(parent)), [rival]) for rival in rivals]
            self.close(parent, range(len(parent.children) + 1))
            self.argue(kind, rivals, changes, has_exact_answers)

    def one_key_twice(self) -> None:
        name = self.form.name()
        rivals = [Entry(f"{name}: {self.form.value()}") for _ in self.sides()]
        self.add_rivals("one key", self.choose(lambda e: self.form.holds(e) == "members"), rivals)

    def one_list_twice(self) -> None:
        head = f"list_of_texts_{self.form.name()}:"
        rivals = [self.form.fill(Entry(head), 1, 2) for _ in range(2)] if self.form.is_data else []
        if rivals:
            self.add_rivals("one list", self.choose(lambda e: self.form.holds(e) == "members"), rivals, False)

    def one_id_twice(self) -> None:
        name = self.form.name()
        rivals = [record for _ in range(2) if (record := self.form.new_record(name))]
        if rivals:
            self.add_rivals("one id", self.choose(lambda e: "records" in e.head or self.form.holds(e) == "rows"), rivals)

    def job_without_id(self) -> None:
        """One side changes a field. The other changes another field, or puts a new job in its place."""
        if entry := self.take_apart(lambda e: e.head.startswith("- job:")):
            parent, index = self.place_of(entry)
            state, owner = (replace(entry.name, child.value, self.form.value()) for child in entry.children)
            job = self.form.new_child(parent, 2)
            removal, addition = remove(entry.name), insert(parent, index, [job])

            def replace_job(root: Entry) -> None:
                removal(root)
                addition(root)

            self.argue("job", [entry, job], [state, self.rng.choice([owner, replace_job])])

    def odd_time(self) -> None:
        """One side moves a time forward. The other moves it back, or beyond its own save."""
        if entry := self.take_apart(is_recent_time):
            key = entry.head.split(":")[0]
            times = [self.form.time(key), self.form.time(key, self.rng.choice([FUTURE, LONG_AGO]))]
            self.argue("time", [entry], [set_head(entry.name, time) for time in times])


DISPUTES = [Plan.two_rewrites, Plan.two_rewrites, Plan.rewrite_and_removal, Plan.move_and_other, Plan.parent_and_child,
            Plan.one_key_twice, Plan.one_list_twice, Plan.one_id_twice, Plan.job_without_id, Plan.odd_time]
AGREEMENTS = [Plan.same_rewrites, Plan.same_removal, Plan.same_addition]
INDEPENDENT = [Plan.additions, Plan.additions, Plan.addition_and_remark, Plan.rewrite, Plan.rewrite, Plan.removal, Plan.removal,
               Plan.ticks, Plan.moving, Plan.reordering, Plan.later_times]


def plan_first_texts(form: Format, rng: random.Random) -> Plan:
    """Each side creates the file. Notes may begin with the same heading, and repeat lines."""
    plan = Plan(form, None, rng)
    plan.kinds.append("first_texts")
    parent = plan.base.children[0] if plan.base.children else plan.base
    has_same_heading = form.holds(parent) == "sections" and rng.random() < 0.5
    for side in plan.sides():
        run = [form.new_child(parent, 0) for _ in range(rng.randint(2, 3))]
        if has_same_heading:
            lines = ["The {}.", "It is from Ida.", "The {}.", "My answer is below.", "The {}."]
            run.insert(0, Entry("## Mail", [Entry(line.format(form.phrase())) for line in lines]))
        plan.runs.append((run, []))
        plan.add(side, insert(parent, 0, run))
    return plan


def plan_edits(form: Format, base: Entry, rng: random.Random, are_concurrent: bool) -> Plan:
    """Unless all edits are concurrent, a side may see another's before it makes its own. Then none touch the same entry."""
    plan = Plan(form, base, rng)
    steps = rng.choices(INDEPENDENT, k=rng.randint(2, 6))
    if are_concurrent and rng.random() < 0.5:
        for dispute in rng.sample(DISPUTES, len(DISPUTES)):
            trial = Plan(form, base, rng)
            dispute(trial)
            if trial.dispute:
                plan = trial
                break
    elif are_concurrent:
        steps.insert(0, rng.choice(AGREEMENTS))

    for step in steps:
        count = len(plan.edits)
        step(plan)
        plan.kinds += [step.__name__] * (len(plan.edits) > count)
    return plan
