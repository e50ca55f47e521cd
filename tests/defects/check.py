#!/usr/bin/env -S python3 -B
"""Checks, without a build, that each deliberate defect still applies to the sources and that a test tries it.

    check.py                      checks all defects
    check.py --apply NAME FOLDER  writes the wrong versions of the defect's files below FOLDER
"""
import re
import sys
from pathlib import Path

import defect
from defect import HERE, ROOT, Unusable

FILE_OF_TESTS = re.compile(r"(?<![\w/])tests/[\w/.-]+")
BATS_FILTER = re.compile(r"bats (\S+) -f '([^']*)'")
BATS_CASE = re.compile(r'^@test "(.*)" \{', re.MULTILINE)


def check_bats_filter(command: str) -> None:
    """Bats passes if its filter selects no case, so a renamed case would hide the defect."""
    for file, pattern in BATS_FILTER.findall(command):
        cases = BATS_CASE.findall((ROOT / file).read_text(encoding="utf-8"))
        if not any(re.search(pattern, case) for case in cases):
            raise Unusable(f"no case of {file} matches '{pattern}'")


def check(path: Path, meson: str) -> None:
    found = defect.read(path)
    defect.wrong_sources(found)

    if f"'{path.parent.relative_to(HERE)}':" not in meson:
        raise Unusable("no test tries it: tests/defects/meson.build does not name its folder")

    for test in found.tests:
        for name in FILE_OF_TESTS.findall(test.command):
            if not (ROOT / name).exists():
                raise Unusable(f"there is no test {name}")
        check_bats_filter(test.command)


def check_all() -> int:
    meson = (HERE / "meson.build").read_text(encoding="utf-8")
    paths = defect.all_files()
    names = [path.stem for path in paths]

    status = 0
    for path in paths:
        try:
            if names.count(path.stem) > 1:
                raise Unusable("another defect has the same name")
            check(path, meson)
        except Unusable as reason:
            print(f"{path.relative_to(ROOT)}: {reason}", file=sys.stderr)
            status = 1

    if status == 0:
        print(f"{len(paths)} defects apply")
    return status


def main(arguments: list[str]) -> int:
    if not arguments:
        return check_all()

    if len(arguments) == 3 and arguments[0] == "--apply":
        path = defect.files_named(arguments[1])[0]
        defect.write_wrong_sources(defect.read(path), Path(arguments[2]))
        return 0

    print(__doc__, file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
