#!/usr/bin/env python3
"""own_names.py - only src/engine/core/own_entities.h spells the names of Strata's own entities, counters and locks."""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

HOME = "engine/core/own_entities.h"
# A label in a file of beads has the same prefix, but is no entity.
NOT_A_NAME = '#define BEADS_STATE_LABEL "strata:"'

# Messages begin with "strata: ", addresses with "strata://", and the markers in files with "<!-- ".
NAME = re.compile(r"""(?<!<!-- )strata:(?!queue)(?=[a-z"])[\w:-]*|#0:secrets""")
# The strings, but not those in comments.
TOKEN = re.compile(r"""/\*.*?\*/|'(?:\\.|[^'\\\n])+'|("(?:\\.|[^"\\\n])*")""", re.S)


def faults(path: str, text: str) -> Iterator[str]:
    text = text.replace(NOT_A_NAME, "")
    for token in TOKEN.finditer(text):
        for name in NAME.findall(token[1] or ""):
            line = text.count("\n", 0, token.start()) + 1
            yield f"src/{path}:{line}: use a constant of src/{HOME} for {name}; a new entity needs a row there"


def can_fail() -> bool:
    wrong = ['f("strata:rules");', '#define NEW "strata:new"', 'starts_with(name, "strata:")', '"#0:secrets"']
    right = ['/* "strata:rules" */', '"strata: failed"', '"strata://pending"', '"<!-- strata:begin "']
    return all(list(faults("a.c", text)) for text in wrong) and not any(list(faults("a.c", text)) for text in right)


def main() -> None:
    src = Path(__file__).resolve().parents[2] / "src"
    paths = [path for path in sorted(src.rglob("*.[ch]")) if path != src / HOME and "node_modules" not in path.parts]
    assert paths and can_fail()

    found = [fault for path in paths for fault in faults(str(path.relative_to(src)), path.read_text(encoding="utf-8"))]
    sys.exit("\n".join(found) or 0)


if __name__ == "__main__":
    main()
