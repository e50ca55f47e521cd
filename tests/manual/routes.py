#!/usr/bin/env python3
"""The table of routes in docs/reference/access.md is that of the actions. `--write` updates it.

    STRATA=build/strata tests/manual/routes.py [--write]
"""

import re
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]
sys.path.insert(0, str(ROOT / "tests/actions"))

import table

PAGE = ROOT / "docs/reference/access.md"
PLACE = re.compile(r"(?<=<!-- routes -->\n).*(?=<!-- /routes -->)", re.S)
# They are for a person, or name an agent's own machine. So a caller with a secret has no use for them.
UNLISTED = {"by", "for_agent", "commit", "guarded"}


def row_of(name, row):
    words = [f"`{param['name']}`" + "[]" * param["list"] for param in row["params"] if param["name"] not in UNLISTED]
    required = [f"`{param['name']}`" + "[]" * param["list"] for param in row["params"] if param["required"]]
    shown = " ".join(f"**{word}**" if word in required else word for word in words)

    needs = "`--read-only` is enough" if row["reads"] else ""
    if row["needs"]["tasks"]:
        needs = "`--tasks`"
    if row["needs"]["all_channels"]:
        needs += ", but no `--channel`" if needs else "no `--channel`"
    return f"| `{name.replace(' ', '/')}` | {shown} | {needs} |\n"


def main():
    listed = {name: row for name, row in table.ALL_ACTIONS.items()
              if row["offered"]["http"] and (row["offered"]["cli"] or row["offered"]["mcp"])}
    rows = "| Route | Parameters, the required ones in bold | Access token |\n|---|---|---|\n"
    rows += "".join(row_of(name, row) for name, row in listed.items())

    old = PAGE.read_text()
    new = PLACE.sub(lambda _: rows, old)
    if "--write" in sys.argv:
        PAGE.write_text(new)
    elif new != old:
        sys.exit("docs/reference/access.md lacks a change of the actions: run this script with --write")


if __name__ == "__main__":
    main()
