#!/usr/bin/env python3
"""local_state.py - writes the tables of docs/reference/state-directory.md from src/api/storage/local_state.c.

    scripts/local_state.py            writes them, in the order of the source
    scripts/local_state.py --check    fails if the page is out of date
"""
import argparse
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SOURCE = ROOT / "src" / "api" / "storage" / "local_state.c"
PAGE = ROOT / "docs" / "reference" / "state-directory.md"

HEAD = "| Path | Backup | Redacted | Contents |\n"
ROW = re.compile(r'\{"([^"]+)", (ST_\w+), (ST_\w+),((?:\s+"[^"]*")+)\},')
REDACTED = {"ST_NO_TEXT": "", "ST_UNREACHED": "no "}


def line(names: str, backup: str, redaction: str, literals: str) -> str:
    paths = ", ".join(f"`{name}`" for name in names.split())
    backed_up = "no" if backup == "ST_OMIT" else "yes"
    contents = "".join(re.findall(r'"([^"]*)"', literals))
    return f"| {paths} | {backed_up} | {REDACTED.get(redaction, 'yes ')}| {contents} |\n"


def table(array: str) -> str:
    rows = ROW.findall(array)
    if len(rows) != array.count('{"'):
        sys.exit(f"a row of {SOURCE.name} does not have the form of the others")
    return HEAD + "|---|---|---|---|\n" + "".join(line(*row) for row in rows)


def page(old: str) -> str:
    arrays = re.findall(r"struct st_local_row in_\w+\[\] = \{\n(.*?)^\};", SOURCE.read_text(encoding="utf-8"), re.M | re.S)
    prose = re.split(re.escape(HEAD) + r"(?:\|.*\n)*", old)
    if len(prose) != len(arrays) + 1:
        sys.exit(f"{PAGE.name} needs one table for each of the {len(arrays)} places")
    return prose[0] + "".join(table(array) + text for array, text in zip(arrays, prose[1:]))


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("--check", action="store_true")
    arguments = parser.parse_args()

    old = PAGE.read_text(encoding="utf-8")
    if not arguments.check:
        PAGE.write_text(page(old), encoding="utf-8")
    elif old != page(old):
        sys.exit(f"docs/reference/{PAGE.name} differs from the table of local state; run: make manual")


if __name__ == "__main__":
    main()
