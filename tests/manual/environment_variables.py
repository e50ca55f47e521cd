#!/usr/bin/env python3
"""environment_variables.py - docs/reference/configuration.md lists the environment variables of the source.

It finds each name that getenv() gets as a literal or a macro, and each string that begins with STRATA_. Other programs'
variables that reach getenv() through a table or a wrapper are not found.
"""
import re
import sys

from pages import ROOT

PAGE = ROOT / "docs/reference/configuration.md"


def variables(source: str) -> set[str]:
    source = re.sub(r'" *\\?\n *"', "", source)  # clang-format may split a string within a name
    macros = dict(re.findall(r'#define (\w+) +"(\w+)"', source))

    literals = re.findall(r'getenv\("(\w+)"\)', source)
    through_macros = [macros[name] for name in re.findall(r"getenv\((\w+)\)", source) if name in macros]
    own = re.findall(r'"(STRATA_[A-Z_]+)', source)
    return {*literals, *through_macros, *own}


def main() -> None:
    assert variables('#define M "B"\ngetenv("A"); getenv(M); f("STRATA_"\n "C=%s", STRATA_OK);') == {"A", "B", "STRATA_C"}

    used = variables("\n".join(file.read_text(encoding="utf-8") for file in (ROOT / "src").rglob("*.[ch]")))
    listed = set(re.findall(r"`(\w+)`", PAGE.read_text(encoding="utf-8")))

    faults = [f"does not list {name}" for name in sorted(used - listed)]
    faults += [f"lists {name}, which the source lacks" for name in sorted(listed - used) if name.startswith("STRATA_")]
    sys.exit("\n".join(f"{PAGE.relative_to(ROOT)} {fault}" for fault in faults) or 0)


if __name__ == "__main__":
    main()
