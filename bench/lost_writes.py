#!/usr/bin/env python3
"""Writes lost by Strata and by a plain JSON file: the table of tests/fleet/fleet.c."""
import re
import subprocess
import tempfile

from benchmark import print_table, setting

PROCESSES = 8


def counts(word: str, report: str) -> list[int]:
    """Strata's, then the file's."""
    return [int(count.replace(",", "")) for count in re.findall(rf"^  {word} +([\d,]+) ", report, re.M)]


def main() -> None:
    given = setting()
    with tempfile.TemporaryDirectory() as directory:
        report = subprocess.check_output([str(given.build / "fleet"), "--dir", directory, "--processes", str(PROCESSES),
                                          "--seconds", str(given.size(5, 1))], text=True)

    rows = zip(("Strata", "a plain JSON file"), counts("written", report), counts("lost", report), strict=True)
    print_table([f"{PROCESSES} writers", "Acknowledged writes", "Lost", "Share lost"],
                ([where, f"{written:,}", f"{lost:,}", f"{lost / written:.0%}"] for where, written, lost in rows))


if __name__ == "__main__":
    main()
