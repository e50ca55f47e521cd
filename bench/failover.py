#!/usr/bin/env python3
"""Cuts the power of the leader's machine, and times the next claim on another machine.

The time runs from before the cut to the answer. No peer is told of the cut. Exits with 1 if a goal is missed.
"""

import argparse
import random
import statistics
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path += [str(Path(__file__).resolve().parents[1] / "tests" / d) for d in ("soak", "outages")]

import formation
from machines import Site, prepare, wait_for

MEDIAN_S_MAX, WORST_S_MAX = 1, 2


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
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--kills", type=int, default=50)
    args = parser.parse_args()
    prepare()
    with Site(args.strata) as site:
        machines = [site.add(name) for name in formation.NAMES]
        machines[0].ask("init")
        formation.form(machines)
        times = sorted(kill_leader(site) for _ in range(args.kills))
    print("seconds:", *(f"{took_s:.2f}" for took_s in times))
    print(f"median {statistics.median(times):.2f} s (goal: under {MEDIAN_S_MAX})")
    print(f"worst of {args.kills}: {times[-1]:.2f} s (goal: under {WORST_S_MAX})")
    sys.exit(statistics.median(times) >= MEDIAN_S_MAX or times[-1] >= WORST_S_MAX)


if __name__ == "__main__":
    main()
