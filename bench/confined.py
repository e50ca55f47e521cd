#!/usr/bin/env python3
"""What the rule --confine adds: the table of what confinement.py measures."""
import re
import subprocess
import sys

from benchmark import ROOT, print_table, setting

TIMES = re.compile(r"^(.+): (\d+) ms, confined (\d+) ms$", re.M)


def main() -> None:
    given = setting()
    words = [sys.executable, str(ROOT / "bench/confinement.py"), given.strata, str(given.size(6, 1))]

    # A slow attempt also gives the status 1, so only missing lines show a failure.
    times = TIMES.findall(subprocess.run(words, stdout=subprocess.PIPE, text=True).stdout)
    if not times:
        sys.exit("confinement.py has reported nothing")

    print_table(["", "Not confined", "The rule adds"],
                ([what, f"{free} ms", f"{int(confined) - int(free)} ms"] for what, free, confined in times))


if __name__ == "__main__":
    main()
