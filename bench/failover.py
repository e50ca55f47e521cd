#!/usr/bin/env python3
"""Cuts the power of the leader's machine, and times the next claim on another machine.

The time runs from before the cut to the answer. No peer is told of the cut.
"""

import random
import statistics
import sys
import time
from pathlib import Path

from benchmark import ROOT, print_table, setting

sys.dont_write_bytecode = True
sys.path += [str(ROOT / "tests" / d) for d in ("soak", "outages")]

import formation
from machines import Site, prepare, wait_for


def kill_leader(site: Site) -> float:
    leader = formation.leader(site.machines)
    other = random.choice([machine for machine in site.machines if machine is not leader])
    other.ask("add", "a task")
    began = time.monotonic()
    leader.power_off()
    wait_for("a claim", lambda: other.strata("next", "--quiet").status == 0)
    took_s = time.monotonic() - began
    leader.power_on()
    formation.serve(leader)
    formation.wait_until_whole(site.machines)
    return took_s


def main() -> None:
    given = setting()
    prepare()
    with Site(Path(given.strata)) as site:
        machines = [site.add(name) for name in formation.NAMES]
        machines[0].ask("init")
        formation.form(machines)
        times = sorted(kill_leader(site) for _ in range(given.size(7, 1)))

    print_table(["Power cuts", "Until the next claim, median", "Worst"],
                [[str(len(times)), f"{statistics.median(times):.2f} s", f"{times[-1]:.2f} s"]])


if __name__ == "__main__":
    main()
