"""The text of a tracked file: blocks of lines, each line naming its write and its place in it."""

import hashlib
import itertools
from collections import Counter

from journal import Journal, numbers_in, tag
from world import HEADING


def make(number: int) -> list[str]:
    """The lines of a write. Every third write has several."""
    size = 2 + number % 4 if number % 3 == 0 else 1
    heads = [f"- {tag(number)} {i + 1}/{size}" for i in range(size)]
    return [f"{head} {hashlib.sha256(head.encode()).hexdigest()[:16]}" for head in heads]


def split(text: str) -> list[list[str]]:
    return [list(lines) for _, lines in itertools.groupby(text.splitlines(), numbers_in)]


def join(blocks: list[list[str]]) -> str:
    return "".join(line + "\n" for block in blocks for line in block)


def check(journal: Journal, name: str, text: str) -> None:
    """What holds for a file at any time: each line is there once, and each block is whole."""
    twice = {line for line, count in Counter(text.splitlines()).items() if count > 1}
    for line in sorted(twice):
        journal.fault("line twice", f"{name}: {line}")
    if not text.startswith(HEADING + "\n"):
        journal.fault("heading lost", name)
    for block in split(text.removeprefix(HEADING + "\n")):
        numbers = numbers_in(block[0])
        if twice.isdisjoint(block) and (not numbers or block != make(numbers[0])):
            journal.fault("block mixed or torn", f"{name}: {block}")
