#!/usr/bin/env python3
"""Checks that each deliberate defect still applies to the sources. README.md has the format.

    check.py                      checks all defects
    check.py --apply NAME FOLDER  writes the wrong versions of its files below FOLDER, and prints their names
"""
import sys
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
IN_FILE = "--- in "
BECOMES = "--- becomes"


class Unusable(Exception):
    """A defect cannot be read, or does not fit the sources."""


@dataclass
class Piece:
    source: str
    right: list[str] = field(default_factory=list)
    wrong: list[str] = field(default_factory=list)


def read_pieces(defect: Path) -> list[Piece]:
    pieces: list[Piece] = []
    lines: list[str] = []  # those before the first piece belong to none
    for line in defect.read_text(encoding="utf-8").splitlines():
        if line.startswith(IN_FILE):
            pieces.append(Piece(line.removeprefix(IN_FILE)))
            lines = pieces[-1].right
        elif line == BECOMES and pieces:
            lines = pieces[-1].wrong
        else:
            lines.append(line)

    if not pieces:
        raise Unusable(f"it has no line `{IN_FILE}FILE`")
    return pieces


def wrong_sources(defect: Path) -> dict[str, str]:
    """The text of each file that the defect changes, by the file's name."""
    texts: dict[str, str] = {}
    for piece in read_pieces(defect):
        if piece.source not in texts:
            if not (ROOT / piece.source).is_file():
                raise Unusable(f"there is no file {piece.source}")
            texts[piece.source] = (ROOT / piece.source).read_text(encoding="utf-8")

        right = "\n".join(piece.right)
        wrong = "\n".join(piece.wrong)
        count = texts[piece.source].count(right)
        if count != 1:
            raise Unusable(f"{piece.source} must have this text once, and has it {count} times:\n{right}")
        if wrong == right:
            raise Unusable(f"it changes nothing in {piece.source}")
        texts[piece.source] = texts[piece.source].replace(right, wrong)
    return texts


def check_all() -> int:
    defects = sorted(HERE.rglob("*.defect"))
    failed = False
    for defect in defects:
        try:
            wrong_sources(defect)
        except Unusable as reason:
            print(f"{defect.relative_to(ROOT)}: {reason}", file=sys.stderr)
            failed = True

    if failed:
        return 1
    print(f"{len(defects)} defects apply")
    return 0


def apply(name: str, folder: Path) -> int:
    try:
        found = list(HERE.glob(f"*/{name}.defect"))
        if len(found) != 1:
            raise Unusable(f"{len(found)} defects have this name")
        texts = wrong_sources(found[0])
    except Unusable as reason:
        print(f"{name}: {reason}", file=sys.stderr)
        return 1

    for source, text in texts.items():
        (folder / source).parent.mkdir(parents=True, exist_ok=True)
        (folder / source).write_text(text, encoding="utf-8")
        print(source)
    return 0


def main(arguments: list[str]) -> int:
    if not arguments:
        return check_all()
    if len(arguments) == 3 and arguments[0] == "--apply":
        return apply(arguments[1], Path(arguments[2]))
    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
