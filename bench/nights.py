#!/usr/bin/env python3
"""A night beside its ideal time: the table of what checks_ahead.py measures."""
import re
import subprocess
import sys

from benchmark import ROOT, print_table, setting

NIGHT = re.compile(r"--check-jobs (\d+), (\d+) of \d+ tasks fail once: .* ratio ([\d.]+);")
NIGHTS = 4


def main() -> None:
    given = setting()
    words = [sys.executable, str(ROOT / "bench/checks_ahead.py"), given.strata, "0.1" if given.small else "3"]

    # A slow night also gives the status 1, so only a missing line shows a failure.
    nights = NIGHT.findall(subprocess.run(words, stdout=subprocess.PIPE, text=True).stdout)
    if len(nights) != NIGHTS:
        sys.exit(f"checks_ahead.py has reported {len(nights)} of {NIGHTS} nights")

    print_table(["Checks at a time", "Tasks that fail their check once", "The night, times its ideal time"], nights)


if __name__ == "__main__":
    main()
