#!/usr/bin/env python3
"""How Strata judges saves without hooks, on the histories of real agents' workspaces.

Three versions of a file that follow each other make up to two trials. Both machines have the first version. One saves
the second, which arrives on the other. There a writer overwrites the file:

  up to date      with the third version
  outdated        with the first version and the third one's change, if Git can make that text and merge it again
  two additions   the same, if both versions only add lines, and do so at one place

A trial is right if both machines end with the third version. For two additions, the order of the lines is free, and a
heading or an empty line that both have may count once. The exit code is 1 if a goal of docs/internals/performance.md is missed.
"""
import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice, zip_longest
from pathlib import Path

from benchmark import print_table, use_home

KINDS = UP_TO_DATE, OUTDATED, TWO_ADDITIONS = "up to date", "outdated", "two additions"
FILE_SIZE_MAX = 200_000
TRIALS_PER_FILE = 10  # otherwise a file that a job rewrites every hour would fill the sample
FILES_PER_PAIR = 40


@dataclass(frozen=True)
class Trial:
    kind: str
    name: str
    first: bytes
    arrival: bytes
    save: bytes
    wanted: bytes


def git(directory: str, *words: str) -> bytes:
    return subprocess.run(["git", "--git-dir", directory, *words], capture_output=True, check=False).stdout


def lines_of(text: bytes) -> list[bytes]:
    return text.removeprefix(b"\xef\xbb\xbf").splitlines()


def versions_of(directory: str) -> dict[str, list[str]]:
    """The ids of each note's versions, the oldest first."""
    log = git(directory, "log", "--reverse", "--first-parent", "-m", "--raw", "--no-renames", "--no-abbrev", "--format=", "-z")
    fields = os.fsdecode(log).split("\0")
    versions = defaultdict(list)
    for change, path in zip(fields[::2], fields[1::2]):
        is_skipped = any(part.startswith(".") or part in ("node_modules", "site-packages") for part in path.split("/"))
        if path.endswith((".md", ".json", ".jsonl")) and not is_skipped:
            versions[path].append(change.split()[3])
    return versions


def merged_by_git(ours: bytes, base: bytes, theirs: bytes) -> bytes | None:
    with tempfile.TemporaryDirectory() as top:
        paths = [Path(top, name) for name in ("ours", "base", "theirs")]
        for path, text in zip(paths, (ours, base, theirs)):
            path.write_bytes(text)
        done = subprocess.run(["git", "merge-file", "-p", *paths], capture_output=True, check=False)
    return done.stdout if done.returncode == 0 else None


def without_first_addition(first: bytes, second: bytes, third: bytes) -> bytes | None:
    """The third text without what the second has added, if the third adds its own lines directly behind that."""
    old, middle, new = lines_of(first), lines_of(second), lines_of(third)
    if not len(old) < len(middle) < len(new):
        return None

    start = next((i for i, line in enumerate(old) if line != middle[i]), len(old))
    end = start + len(middle) - len(old)
    rest = old[start:]
    if middle[end:] != rest or new[:end] != middle[:end] or new[len(new) - len(rest):] != rest:
        return None
    return b"".join(line + b"\n" for line in old[:start] + new[end:])


def trials_of(name: str, first: bytes, second: bytes, third: bytes) -> list[Trial]:
    trials = [Trial(UP_TO_DATE, name, first, second, third, third)]
    save = merged_by_git(first, second, third)
    if save and save not in (second, third) and merged_by_git(save, first, second) == third:
        return [*trials, Trial(OUTDATED, name, first, second, save, third)]

    save = None if name.endswith(".json") else without_first_addition(first, second, third)
    if save and lines_of(save) != lines_of(second):
        trials.append(Trial(TWO_ADDITIONS, name, first, second, save, third))
    return trials


def draw(directory: str, seed: int) -> Iterator[list[Trial]]:
    rng = random.Random(seed)
    triples = []
    for path, ids in versions_of(directory).items():
        starts = rng.sample(range(len(ids) - 2), min(len(ids) - 2, TRIALS_PER_FILE)) if len(ids) > 2 else []
        triples += [(path, ids[start:start + 3]) for start in starts]
    rng.shuffle(triples)

    for path, ids in triples:
        first, second, third = texts = [git(directory, "cat-file", "blob", blob) for blob in ids]
        are_notes = all(0 < len(text) <= FILE_SIZE_MAX and b"\0" not in text for text in texts)
        if are_notes and lines_of(first) != lines_of(second) != lines_of(third):
            yield trials_of(Path(path).name, first, second, third)


def is_right(trial: Trial, text: bytes) -> bool:
    if trial.kind != TWO_ADDITIONS:
        return lines_of(text) == lines_of(trial.wanted)

    have, wanted = Counter(lines_of(text)), Counter(lines_of(trial.wanted))
    may_count_once = all(not line.strip() or (line.startswith(b"#") and line in have) for line in wanted - have)
    return may_count_once and not any(line.strip() for line in have - wanted)


class Machines:
    def __init__(self, program: str, top: Path) -> None:
        self.program, self.top = program, top
        subprocess.run(["git", "init", "-q", "--bare", top / "hub"], check=True)
        for machine in "here", "there":
            subprocess.run(["git", "clone", "-q", top / "hub", top / machine], check=True, capture_output=True)
            (top / machine / f"{machine}.md").write_text("# Notes\n")
            for words in f"init --name {machine}", "sync origin --yes", "track ./", "sync":
                self.strata(machine, words, check=True)

    def strata(self, machine: str, words: str, check: bool = False) -> bytes:
        """A sync fails if it holds a secret back."""
        return subprocess.run([self.program, *words.split()], cwd=self.top / machine, stdin=subprocess.DEVNULL,
                              capture_output=True, check=check).stdout

    def sync(self, *machines: str) -> None:
        for machine in machines:
            self.strata(machine, "sync")

    def read(self, machine: str, path: str) -> bytes:
        file = self.top / machine / path
        return file.read_bytes() if file.exists() else b""

    def write(self, machine: str, path: str, text: bytes) -> None:
        file = self.top / machine / path
        file.parent.mkdir(exist_ok=True)
        file.write_bytes(text)

    def items(self) -> set[str]:
        answers = [json.loads(self.strata(machine, "pending --json --limit 0")) for machine in ("here", "there")]
        return {json.dumps([item["id"], item["subject"], item["evidence"]]) for answer in answers for item in answer["data"]["cases"]}


def play(machines: Machines, trials: list[Trial]) -> Iterator[tuple[str, bool, bool]]:
    """Yields the kind of each trial, whether it is right, and whether it has a pending item."""
    files = {f"trial{number:03}/{trial.name}": trial for number, trial in enumerate(trials)}
    for path, trial in files.items():
        machines.write("there", path, trial.first)
    machines.sync("there", "here")
    for path, trial in files.items():
        machines.write("there", path, trial.arrival)
    machines.sync("there", "here")

    # A file with a secret or with conflict markers is on hold, and makes no trial.
    files = {path: trial for path, trial in files.items() if machines.read("here", path) == trial.arrival}
    earlier_items = machines.items()
    for path, trial in files.items():
        machines.write("here", path, trial.save)
        machines.strata("here", "status")  # one by one, or a line would seem to move from one file to another
    machines.sync("here", "there", "here")

    items = machines.items() - earlier_items
    for path, trial in files.items():
        own = [item for item in items if json.dumps(path)[1:-1] in item]
        if not any('"problem": "secret"' in item or '"problem": "markers"' in item for item in own):
            yield trial.kind, all(is_right(trial, machines.read(machine, path)) for machine in ("here", "there")), bool(own)


def meets_goals(counts: Counter[tuple[str, bool, bool]]) -> bool:
    def share(kind: str, *outcomes: tuple[bool, bool]) -> float:
        total = sum(count for key, count in counts.items() if key[0] == kind)
        return sum(counts[kind, right, asks] for right, asks in outcomes) / max(total, 1)

    outdated_are_good = all(share(kind, (False, False)) <= 0.02 and share(kind, (False, False), (False, True)) <= 0.15
                            for kind in (OUTDATED, TWO_ADDITIONS))
    return (outdated_are_good and share(UP_TO_DATE, (False, False)) == 0 and share(UP_TO_DATE, (False, True)) <= 0.02
            and share(UP_TO_DATE, (True, True)) <= 0.02)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("histories", nargs="+", metavar="GIT_DIRECTORY")
    parser.add_argument("--limit", type=int, default=640, help="triples of versions, from all histories in turn")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    program = os.path.abspath(options.program)

    in_turn = (trials for row in zip_longest(*(draw(history, options.seed) for history in options.histories)) for trials in row if trials)
    trials = sorted((trial for some in islice(in_turn, options.limit) for trial in some), key=lambda trial: trial.kind)
    counts: Counter[tuple[str, bool, bool]] = Counter()
    for start in range(0, len(trials), FILES_PER_PAIR):
        with tempfile.TemporaryDirectory() as top:
            use_home(Path(top))
            counts.update(play(Machines(program, Path(top)), trials[start:start + FILES_PER_PAIR]))

    outcomes = (True, False), (True, True), (False, True), (False, False)
    print_table(["Save", "Right", "Right, with an item", "Wrong, with an item", "Wrong, silent"],
                ([kind, *(str(counts[kind, right, asks]) for right, asks in outcomes)] for kind in KINDS))
    return 0 if counts and meets_goals(counts) else 1


if __name__ == "__main__":
    sys.exit(main())
