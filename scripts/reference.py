#!/usr/bin/env python3
"""reference.py - writes docs/reference/commands.md from the program's help, which comes from its tables of commands.

    scripts/reference.py STRATA            writes the page
    scripts/reference.py STRATA --check    fails if the page is out of date
"""
import argparse
import re
import subprocess
import sys
from pathlib import Path

PAGE = Path(__file__).resolve().parent.parent / "docs" / "reference" / "commands.md"
HEAD = """# Commands

<!-- Do not edit: `make manual` writes this page from the tables of commands in src/frontends/cli. -->

This page has the same text as `strata help COMMAND` and the man pages. Every command also takes the
[common options](#options-of-all-commands), and ends with one of the [exit codes](#exit-codes).
"""
COMMON_SECTIONS = ("Options of all commands", "Environment", "Exit codes")


def output(strata: str, *words: str) -> str:
    return subprocess.run([strata, "help", *words], check=True, capture_output=True, encoding="utf-8").stdout


def cell(text: str) -> str:
    """Plain text for the cell of a table. Its pieces of code stay code."""
    pieces = re.split(r"(`[^`]*`)", text)
    escaped = (piece if piece.startswith("`") else re.sub(r"([\\*_<\[$])", r"\\\1", piece) for piece in pieces)
    return "".join(escaped).replace("|", r"\|")


def block(text: str) -> str:
    return f"```text\n{text.rstrip()}\n```\n"


def groups(strata: str) -> dict[str, list[str]]:
    """The man page has every command, whereas `help --all` has one line for a family."""
    lists = re.findall(r"^\.Ss Commands: (.*?)\n(.*?)^\.El", output(strata, "--man", "strata"), re.M | re.S)
    return {title: re.findall(r"^\.It Cm ([a-z -]*[a-z])(?: Ar |$)", items, re.M) for title, items in lists}


def page(strata: str) -> str:
    sections = dict(re.findall(r"^([A-Z].*):\n((?:  .*\n)+)", output(strata, "--all"), re.M))
    common = [f"## {title}\n\n{block(sections[title])}" for title in COMMON_SECTIONS]

    overview, details = [], []
    for title, names in groups(strata).items():
        table = f"| {title} | |\n|---|---|\n"
        for name in names:
            text = re.sub(r"^Common options .*", "", output(strata, *name.split()), flags=re.M)
            summary = text.splitlines()[0].removeprefix(f"strata {name} - ")
            table += f"| [`{name}`](#strata-{name.replace(' ', '-')}) | {cell(summary)} |\n"
            details.append(f"## strata {name}\n\n{block(text)}")
        overview.append(table)

    return "\n".join([HEAD, *overview, *common, *details])


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("strata")
    parser.add_argument("--check", action="store_true")
    arguments = parser.parse_args()

    text = page(arguments.strata)
    if not arguments.check:
        PAGE.write_text(text, encoding="utf-8")
    elif PAGE.read_text(encoding="utf-8") != text:
        sys.exit("docs/reference/commands.md differs from the help; run: make manual")


if __name__ == "__main__":
    main()
