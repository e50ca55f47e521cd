#!/usr/bin/env python3
"""merge_properties.py - three replicas edit generated documents, and each merge keeps their meaning or asks.

    STRATA=build/strata tests/frontends/cli/files/merge_properties.py [--seed N] [--rounds N] [--only PATTERN]

STRATA_SEEDS sets the number of seeds. A fault names its rule, seed and file, and `--seed N --only FILE` repeats it.

merge_edits.py plans the edits, and knows what they mean. No rule here uses Strata's own reading of a text.
"""
import argparse
import itertools
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from merge_documents import FORMATS, NAME, VALUE, Entry, Format
from merge_edits import SIDES, Edit, Plan, find, plan_edits, plan_first_texts

STRATA = os.path.abspath(os.environ["STRATA"])
ENV = {"PATH": f"{Path(STRATA).parent}:{os.environ['PATH']}", "GIT_CONFIG_GLOBAL": "/dev/null"}
ENV |= {name: value for name, value in os.environ.items() if name.endswith(("SAN_OPTIONS", "PROFILE_FILE"))}
FILES_PER_FORMAT = {"markdown": 24, "separated": 6, "yaml": 12, "json": 12, "jsonl": 5, "csv": 5}
SAVES_PER_ROUND = 3
CROSSINGS_MAX = 10  # repairs that cross each other cause further ones
VALID = "valid input gives valid output"


class Fault(Exception):
    """Its arguments are the rule that is broken, and the evidence."""


def require(holds: object, rule: str, evidence: object = "") -> None:
    if not holds:
        raise Fault(rule, evidence)


class Replica:
    def __init__(self, path: Path) -> None:
        self.path = path
        (path / "notes").mkdir(parents=True)
        subprocess.run(["git", "init", "-q", "--template="], cwd=path, env=ENV, check=True, stderr=subprocess.DEVNULL)
        self.strata("init", "--name", path.name)

    def strata(self, *words: str) -> str:
        env = {**ENV, "HOME": str(self.path.parent), "STRATA_AGENT": self.path.name}
        done = subprocess.run([STRATA, *words], cwd=self.path, env=env, capture_output=True, text=True, check=False)
        assert done.returncode == 0, (words, done.returncode, done.stderr)
        return done.stdout

    def data(self, *words: str) -> Any:
        return json.loads(self.strata(*words, "--json"))["data"]

    def text(self, name: str) -> str:
        path = self.path / name
        return path.read_text("utf-8") if path.exists() else ""

    def save(self, texts: dict[str, str]) -> None:
        """It declares its reads, so that no guess brings back a line that it removes."""
        if known := [name for name in texts if (self.path / name).exists()]:
            self.strata("track", "--seen", *known)
        for name, text in texts.items():
            (self.path / name).write_text(text, "utf-8")
        self.strata("status")

    def take(self, path: Path) -> None:
        self.strata("merge-state", str(path))

    def frozen(self) -> Path:
        """Its records as they are now, to be received later."""
        path = Path(tempfile.mkdtemp(dir=self.path.parent))
        shutil.copytree(self.path / ".git", path / ".git")
        return path

    def items(self) -> dict[str, list[Any]]:
        by_file: dict[str, list[Any]] = {}
        for item in self.data("pending", "--limit", "0")["pending"]:
            by_file.setdefault(item["entity"].removeprefix("file:"), []).append(item)
        return by_file


@dataclass(eq=False)
class File:
    name: str
    form: Format
    rng: random.Random
    plan: Plan
    text: str = ""  # what all replicas have after the last syncs
    items: list[Any] = field(default_factory=list)
    story: list[str] = field(default_factory=list)  # of this round, for the report of a fault

    def read(self, text: str) -> Entry:
        try:
            return self.form.read(text)
        except ValueError as error:
            raise Fault(VALID, error) from error

    def offered(self) -> list[str]:
        return [version.get("value") or "" for item in self.items for version in item["items"]]


# --- the rules


def paths(root: Entry, names: set[str], are_disputed: bool) -> Counter[tuple[str, ...]]:
    """The entries with their parents: those that are about the names, or all others."""
    return Counter(path for path in root.paths() if bool(names & set(NAME.findall(" ".join(path)))) == are_disputed)


def of_side(plan: Plan, side: str) -> Entry:
    return plan.meant(lambda edit: edit.side == side)


def settled_for(plan: Plan, side: str) -> Entry:
    return plan.meant(lambda edit: edit.side == side or not edit.is_disputed)


def check_entries(file: File, root: Entry) -> None:
    """Outside the dispute, the file has exactly the entries that were meant."""
    names = file.plan.dispute.names if file.plan.dispute else set()
    meant = paths(settled_for(file.plan, ""), names, False)
    found = paths(root, names, False)
    missing, extra = meant - found, found - meant
    require(not {path[-1] for path in missing} & {path[-1] for path in extra}, "entries keep their parents", list(extra))
    require(not missing, "nothing is lost", list(missing))
    require(not extra.keys() & meant.keys(), "nothing is doubled", list(extra))
    require(not extra, "nothing is back or made up", list(extra))


def order_of(form: Format, root: Entry) -> set[tuple[str, str]]:
    """The heads of each two siblings, with the earlier one first. Members have no order."""
    parents = [entry for entry in [root] + [entry for _, entry in root.walk()] if form.holds(entry) != "members"]
    lists = [[f"{parent.name} {child.head.replace('[x]', '[ ]')}" for child in parent.children if child.name]
             for parent in parents]
    return {pair for heads in lists for pair in itertools.combinations(heads, 2)}


def check_order(file: File, root: Entry) -> None:
    plan, found = file.plan, order_of(file.form, root)
    written = set().union(*(order_of(file.form, of_side(plan, side)) for side in SIDES))
    outdated = {(x, y) for x, y in order_of(file.form, plan.base) if (y, x) in written}
    disputed = plan.dispute.names if plan.dispute else set()
    wrong = [(x, y) for x, y in written - outdated if (y, x) in found and not disputed & set(NAME.findall(f"{x} {y}"))]
    require(not wrong, "entries keep their order", sorted(wrong))

    members = {child.name for parent, child in root.walk() if file.form.holds(parent) == "members"}
    heads = "\n".join(entry.head for _, entry in root.walk())
    for run in plan.whole_runs():
        together = "\n".join(entry.head for _, entry in Entry("", run).walk())
        require(together in heads or run[0].name in members, "lines added together stay whole", together)


def check_versions(file: File, root: Entry) -> None:
    """The versions in the file and in the answers are those of the sides."""
    plan = file.plan
    assert plan.dispute
    sides = [paths(of_side(plan, side), plan.dispute.names, True) for side in SIDES]
    tails = [{path[-1] for path in side} for side in sides]
    found = paths(root, plan.dispute.names, True)
    if file.form.is_data and plan.dispute.kind not in ("one list", "move"):
        require(any({path[-1] for path in found} == side for side in tails), "versions are not fused", list(found))

    written = set(VALUE.findall(" ".join(itertools.chain(*tails))))
    new = written - set(VALUE.findall(file.form.write(plan.base)))
    shown = set(VALUE.findall(" ".join(path[-1] for path in found)))
    require(shown <= written, "a conflict has each side's latest text", shown - written)
    offered = set(VALUE.findall(" ".join(file.offered())))
    require(new <= shown | offered, "nothing is lost", new - shown - offered)

    if plan.dispute.kind in ("one id", "job"):
        for answer in file.offered():
            authors = [side for side in tails if set(VALUE.findall(" ".join(side))) & set(VALUE.findall(answer)) & new]
            require(len(authors) <= 1, "versions are not fused", answer)


def check_merge(file: File) -> None:
    root = file.read(file.text)
    if file.plan.dispute:
        require(file.items, "a conflict has a pending item", file.plan.dispute.kind)
        check_versions(file, root)
    else:
        require(not file.items, "edits that are independent or agree need no item")
    check_entries(file, root)
    check_order(file, root)


def check_settled(file: File) -> None:
    assert file.plan.dispute
    require(not file.items, "an answer closes the conflict")
    root = file.read(file.text)
    check_entries(file, root)
    if file.plan.dispute.has_exact_answers:
        meant = [Counter(settled_for(file.plan, edit.side).paths()) for edit in file.plan.edits if edit.is_disputed]
        require(Counter(root.paths()) in meant, "an answer gives what one side meant")


# --- the history


class Workspace:
    def __init__(self, top: Path, seed: int, options: argparse.Namespace) -> None:
        self.top, self.seed, self.options = top, seed, options
        self.rng = random.Random(seed)
        self.faults: list[str] = []
        self.counts: Counter[str] = Counter()
        self.files: list[File] = []

        self.replicas = {side: Replica(top / side) for side in SIDES}
        self.first = self.replicas["a"]
        self.first.strata("fact", "set", "workspace", "is", "here")
        self.start = self.first.frozen()
        for replica in self.replicas.values():
            self.join(replica)

    def join(self, replica: Replica) -> None:
        if replica is not self.first:
            replica.take(self.start)
        replica.strata("track", "notes/")

    def each(self, files: list[File], step: Callable[[File], None]) -> None:
        """A file with a fault is reported, and takes no further part."""
        for file in [file for file in files if file in self.files]:
            try:
                step(file)
            except Fault as fault:
                self.files.remove(file)
                self.faults.append(fault.args[0])
                dispute = [file.plan.dispute.kind] if file.plan.dispute else []
                print(f"FAILED: {fault.args[0]}: --seed {self.seed} --only {file.name} {dispute + file.plan.kinds}")
                print(fault.args[1], *file.story, f"--- offered\n{file.offered()}\n", sep="\n", flush=True)

    def new_files(self) -> Iterator[File]:
        """Every sixth is created by several replicas, and the others by one."""
        for kind, count in FILES_PER_FORMAT.items():
            for number in range(count):
                rng = random.Random(f"{self.seed} {kind} {number}")
                form = FORMATS[kind](rng)
                plan = plan_first_texts(form, rng) if number % 6 == 0 else Plan(form, form.document(), rng)
                name = f"notes/{kind}-{number}.{form.extension}"
                if fnmatch(name, self.options.only):
                    yield File(name, form, rng, plan)

    def save(self, side: str, edits: dict[str, list[Edit]]) -> None:
        replica, texts = self.replicas[side], {}

        def edit(file: File) -> None:
            text = replica.text(file.name)
            root = file.read(text) if text else file.plan.base.copy()
            try:
                for each in edits[file.name]:
                    each.change(root)
            except IndexError as error:
                raise Fault("nothing is lost", f"--- {side} has\n{text}") from error
            texts[file.name] = file.form.write(root)
            file.story.append(f"--- {side} saves\n{texts[file.name]}")

        self.each([file for file in self.files if edits.get(file.name)], edit)
        replica.save(texts)

    def make_edits(self, are_concurrent: bool) -> None:
        turns = [(side, save) for save in range(SAVES_PER_ROUND) for side in self.rng.sample(SIDES, len(SIDES))]
        edits: dict[tuple[str, int], dict[str, list[Edit]]] = {turn: {} for turn in turns}
        for file in self.files:
            first = any(edit.is_draft for edit in file.plan.edits)
            saves = {edit: 0 if edit.is_draft else file.rng.randrange(first, SAVES_PER_ROUND) for edit in file.plan.edits}
            file.plan.edits.sort(key=saves.__getitem__)
            for edit, save in saves.items():
                edits[edit.side, save].setdefault(file.name, []).append(edit)

        for side, save in turns:
            self.save(side, edits[side, save])
            if not are_concurrent and self.rng.random() < 0.6:
                other = self.rng.choice(SIDES.replace(side, ""))
                self.replicas[other].take(self.replicas[side].path)
                for file in self.files:
                    file.story.append(f"--- {other} takes from {side}")

    def cross(self) -> None:
        """All receive at the same moment, so each merges without knowing of the other merges."""
        sent = {side: replica.frozen() for side, replica in self.replicas.items()}
        for side, replica in self.replicas.items():
            for other in self.rng.sample(SIDES.replace(side, ""), 2):
                replica.take(sent[other])
        for path in sent.values():
            shutil.rmtree(path)

    def relay(self) -> None:
        """Each passes on what it has received, with its repairs."""
        one, two, three = self.rng.sample(list(self.replicas.values()), 3)
        for receiver, sender in ((two, one), (three, two), (one, three), (two, one)):
            receiver.take(sender.path)

    def converge(self) -> None:
        self.rng.choice([self.cross, self.relay])()
        for _ in range(CROSSINGS_MAX):
            if len({replica.data("status")["digest"] for replica in self.replicas.values()}) == 1:
                break
            self.cross()
        else:
            records = self.first.strata("log", "--limit", "12")
            sys.exit(f"FAILED: replicas stop writing repairs: --seed {self.seed}\n{records}")

        items = {side: replica.items() for side, replica in self.replicas.items()}

        def look(file: File) -> None:
            texts = {replica.text(file.name) for replica in self.replicas.values()}
            file.text, file.items = min(texts), next(iter(items.values())).get(file.name, [])
            file.story += [f"--- merged\n{text}" for text in texts]
            require(len(texts) == 1, "replicas converge")
            require(all(each.get(file.name, []) == file.items for each in items.values()), "replicas converge", "items")

        self.each(self.files, look)

    def converge_and_compare(self) -> None:
        """A further replica receives the same saves in an order of its own, and none of the others' repairs."""
        witness = Replica(Path(tempfile.mkdtemp(dir=self.top)))
        self.join(witness)
        for side in self.rng.sample(SIDES, len(SIDES)):
            witness.take(self.replicas[side].path)
        asked = witness.items()
        self.converge()

        def compare(file: File) -> None:
            check_merge(file)
            is_same = witness.text(file.name) == file.text and (file.name in asked) == bool(file.items)
            require(is_same, "the order of syncs does not matter", f"--- in another order\n{witness.text(file.name)}")

        self.each(self.files, compare)

    def rewrite_again(self, files: list[File]) -> None:
        """Nobody answers, and all replicas change the disputed entry twice more. Then a save leaves one version."""
        def versions(file: File, root: Entry) -> list[tuple[Entry, Entry]]:
            assert file.plan.dispute
            return find(root, min(file.plan.dispute.names))

        def rewrite(file: File, side: str, keeps_others: bool) -> Edit:
            value = latest.setdefault(file.name, {})[side] = file.form.value()

            def change(root: Entry) -> None:
                (_, first), *others = versions(file, root)
                first.head = first.head.replace(first.value, value)
                for parent, other in [] if keeps_others else others:
                    parent.children.remove(other)
            return Edit(side, change)

        def check_open(file: File) -> None:
            root, wanted = file.read(file.text), set(latest[file.name].values())
            shown = [value for _, entry in versions(file, root) for value in VALUE.findall(entry.head)]
            require(len(shown) <= len(SIDES) and set(shown) <= wanted, "versions never pile up", shown)
            require(wanted <= set(VALUE.findall(" ".join(file.offered()))), "a conflict has each side's latest text", wanted)
            check_entries(file, root)

        def check_closed(file: File) -> None:
            root = file.read(file.text)
            require(not file.items, "a save that leaves one version closes the conflict")
            shown = [entry.value for _, entry in versions(file, root)]
            require(shown == [latest[file.name][closer]], "nothing is back or made up", shown)
            check_entries(file, root)

        latest: dict[str, dict[str, str]] = {}
        for _ in range(2):
            for side in SIDES:
                self.save(side, {file.name: [rewrite(file, side, True)] for file in files})
            self.converge()
            self.each(files, check_open)

        closer = self.rng.choice(SIDES)
        self.save(closer, {file.name: [rewrite(file, closer, False)] for file in files})
        self.converge()
        self.each(files, check_closed)

    def answer(self, files: list[File]) -> None:
        for file in files:
            side, number = file.rng.choice(SIDES), file.rng.choice("12")
            file.story.append(f"--- {side} takes version {number} of {file.offered()}")
            for item in file.items:
                self.replicas[side].strata("resolve", item["id"], "--take", number)
        self.converge()
        self.each(files, check_settled)

    def play_round(self, are_concurrent: bool) -> None:
        def plan(file: File) -> None:
            file.story = [f"--- base\n{file.text}"]
            if file.text:
                file.plan = plan_edits(file.form, file.read(file.text), file.rng, are_concurrent)
            self.counts["disputes" if file.plan.dispute else "other merges"] += 1

        self.each(self.files, plan)
        self.make_edits(are_concurrent)
        self.converge_and_compare()
        disputed = [file for file in self.files if file.plan.dispute]
        ignored = [f for f in disputed if f.plan.dispute and f.plan.dispute.can_go_on and f.rng.random() < 0.6]
        if are_concurrent:
            self.answer([file for file in disputed if file not in ignored])
            self.rewrite_again(ignored)

    def play(self) -> None:
        self.files = list(self.new_files())
        self.first.save({file.name: file.form.write(file.plan.base) for file in self.files if not file.plan.is_new})
        self.converge()
        for number in range(self.options.rounds):
            self.play_round(are_concurrent=number % 3 != 1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=0, help="the first one")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", default="*", metavar="PATTERN", help="of the files' names")
    options = parser.parse_args()

    faults: Counter[str] = Counter()
    counts: Counter[str] = Counter()
    for seed in range(options.seed, options.seed + int(os.environ.get("STRATA_SEEDS", "1"))):
        with tempfile.TemporaryDirectory() as top:
            workspace = Workspace(Path(top), seed, options)
            workspace.play()
            faults.update(workspace.faults)
            counts.update(workspace.counts)

    print(f"{counts['disputes']} disputes, {counts['other merges']} other merges, {faults.total()} faults")
    for rule, count in faults.most_common():
        print(f"{count:5} {rule}")
    sys.exit(1 if faults or not counts else 0)


if __name__ == "__main__":
    main()
