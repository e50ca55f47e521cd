#!/usr/bin/env python3
"""In a cluster, records travel apart from the ledger. So a grant has to wait for those that a release has named."""

from clusters import PATIENT, cluster_of, done, run
from machines import Site, wait_for

COUNT = "n=$(($(cat count.txt) + 1)); echo $n >count.txt; echo $n"


def each_holder_reads_what_the_last_one_wrote(site: Site) -> None:
    desk, pi = cluster_of(site, "desk", "pi")
    (desk.root / "count.txt").write_text("0\n")
    for machine in desk, pi:
        done(machine.strata("track", "./", "--all"))
    wait_for("the file", (pi.root / "count.txt").exists)

    numbers = []
    for turn in range(6):
        numbers.append(int(done(desk.strata("lock", "numbers", *PATIENT, "--", "sh", "-c", COUNT))))
        numbers.append(int(done(pi.strata("once", "--key", f"turn-{turn}", *PATIENT, "--", "sh", "-c", COUNT))))
    assert numbers == list(range(1, 13)), numbers


def the_service_ends_the_doubt_about_a_dead_holder(site: Site) -> None:
    desk, pi = cluster_of(site, "desk", "pi")
    (desk.root / "count.txt").write_text("0\n")
    for machine in desk, pi:
        done(machine.strata("track", "./", "--all"))
    wait_for("the file", (pi.root / "count.txt").exists)

    done(desk.strata("lock", "acquire", "count.txt", "--ttl=2s", *PATIENT))
    (desk.root / "count.txt").write_text("1\n")
    assert done(pi.strata("lock", "count.txt", *PATIENT, "--", "sh", "-c", COUNT)).strip() == "2"


run(each_holder_reads_what_the_last_one_wrote, the_service_ends_the_doubt_about_a_dead_holder)
