#!/usr/bin/env python3
"""`cluster leave` locks a machine out, and no other one."""

import sys
from pathlib import Path

from clusters import (PATIENT, add_program, advice, await_fact, await_members, await_plain_copy, boot, cluster_of, done,
                      holders, join, private_dir, refused, run, status, stop_service, take)
from machines import Site, wait_for
from saved_keys import SavedKeys, endpoint_of


def removed_sleeper_neither_reads_nor_writes(site: Site) -> None:
    (desk,), laptop = cluster_of(site, "desk"), site.add("laptop")
    join(laptop, desk, "--guest")
    done(desk.strata("once", "--key", "before", *PATIENT, "--", "echo", "early result"))
    wait_for("the first result", lambda: "early result" in laptop.strata("op", "show", "before").out)
    laptop.freeze()
    assert "locked out" in done(desk.strata("cluster", "leave", "laptop", *PATIENT))
    done(desk.strata("once", "--key", "after", *PATIENT, "--", "echo", "late result"))
    desk.ask("fact", "set", "news", "is", "late")

    laptop.thaw()
    assert laptop.strata("once", "--key", "from-laptop", "--", "touch", "ran").status != 0
    laptop.ask("fact", "set", "laptop", "is", "back")
    await_plain_copy(laptop)
    assert not (laptop.root / "ran").exists()
    assert "late" not in laptop.strata("op", "show", "after").out + laptop.strata("fact", "get", "news", "is").out
    assert "from-laptop" not in done(desk.strata("op", "list"))
    assert desk.strata("fact", "get", "laptop", "is").status == 1


def saved_keys_open_nothing(site: Site) -> None:
    desk, laptop = cluster_of(site, "desk", "laptop")
    assert not (private_dir(laptop) / "ca.key").exists()
    saved = SavedKeys(laptop, desk)
    with saved.are_locked_out_by_this():
        assert desk.ask("cluster", "leave", "laptop", *PATIENT) == {"left": "laptop", "locked_out": True, "unaware": []}

    await_plain_copy(laptop)
    join(laptop, desk)
    take(laptop, "under its old name")
    saved.assert_locked_out()


def saved_keys_get_no_calls(site: Site) -> None:
    """They answer at the address of a machine that stays in the cluster."""
    (desk,), laptop, spare = cluster_of(site, "desk"), site.add("laptop"), site.add("spare")
    join(laptop, desk, "--guest")
    join(spare, desk, "--guest")
    saved = SavedKeys(laptop, desk)
    stop_service(laptop)
    stop_service(spare)
    calls = saved.path / "calls"
    calls.touch()
    listener = Path(__file__).with_name("listen_with_keys.py")
    spare.start(sys.executable, str(listener), str(saved.path), *endpoint_of(desk, "spare").split(":"))
    wait_for("a request", lambda: "request" in calls.read_text())

    desk.ask("cluster", "leave", "laptop", *PATIENT)
    before = len(calls.read_text().split())
    # Any one call may be the question about a recovery, which counts as nothing.
    wait_for("more calls", lambda: calls.read_text().split()[before + 5 :])
    later = calls.read_text().split()[before + 3 :]
    assert "request" not in later, "the saved keys still get requests"


def the_others_need_no_new_invitation(site: Site) -> None:
    """The machine that leaves is a member, began the cluster, and has invited all others."""
    a, b, c = cluster_of(site, "a", "b", "c")
    await_members(a, b, c)
    d, absent = site.add("d"), site.add("absent")
    join(absent, a, "--guest")
    absent.power_off()
    join(d, a)
    take(a, "before")
    with SavedKeys(a, b, c).are_locked_out_by_this():
        answer = d.strata("cluster", "leave", "a", *PATIENT)
    assert "locked out of the reachable machines" in done(answer), answer
    assert "absent is unreachable, and trusts a until" in answer.err, answer

    await_plain_copy(a)
    await_members(b, c, d)
    boot(absent)
    take(absent, "after")
    absent.ask("fact", "set", "absent", "is", "back")
    await_fact(d, "absent", "back")
    wait_for("both locks", lambda: holders(d) == {"before": "a", "after": "absent"})


def no_success_while_etcd_cannot_restart(site: Site) -> None:
    etcd = add_program(site, "etcd", f'exec {site.env["STRATA_ETCD"]} "$@"')
    site.env["STRATA_ETCD"] = str(etcd)
    desk, laptop = cluster_of(site, "desk", "laptop")
    with SavedKeys(laptop, desk).are_locked_out_by_this():
        removed = etcd.rename(site.home / "removed")
        wait_for("the advice", lambda: "not installed" in advice(desk))
        refused(desk.strata("cluster", "leave", "laptop", "--wait", "10s"), 6, "to lock it out")
        wait_for("the advice", lambda: "the etcd of desk has to restart" in advice(desk))
        take(desk, "meanwhile")
        old = status(desk)["service"]["etcd_pid"]
        removed.rename(etcd)
        wait_for("a new etcd", lambda: status(desk)["service"]["etcd_pid"] not in (None, old))
        take(desk, "afterwards")


run(the_others_need_no_new_invitation, no_success_while_etcd_cannot_restart, saved_keys_open_nothing,
    saved_keys_get_no_calls, removed_sleeper_neither_reads_nor_writes)
