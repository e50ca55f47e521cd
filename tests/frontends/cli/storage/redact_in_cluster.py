#!/usr/bin/env python3
"""A redaction in a real cluster: over HTTPS, in etcd, and on a machine that was off."""

import subprocess
from pathlib import Path

from clusters import PATIENT, await_fact, await_plain_copy, boot, cluster_of, done, join, run
from machines import Machine, Site, wait_for

SECRET = "Zq7xK9mabc123Tv8Bn3c"
LOGIN = ("once", "--key", "login", "--", "echo", SECRET)


def is_clean(path: Path) -> bool:
    finder = Path(__file__).resolve().parents[3] / "support/find_secret.py"
    return subprocess.run([finder, SECRET, path], capture_output=True, check=False).returncode == 0


def await_confirmation(machine: Machine) -> None:
    wait_for("all copies", lambda: all(left["kind"] != "copy" for left in machine.ask("redact", "--dry-run")["leftovers"]))


def every_machine_redacts(site: Site) -> None:
    box, laptop = cluster_of(site, "box", "laptop")
    laptop.ask("fact", "set", "password", "is", SECRET)
    done(laptop.strata(*LOGIN))
    await_fact(box, "password", SECRET)
    laptop.power_off()
    assert "laptop" in [left["name"] for left in box.ask("redact", SECRET, "--yes", *PATIENT)["leftovers"]]
    boot(laptop)
    await_confirmation(box)
    late = site.add("late")
    join(late, box, "--guest")
    for machine in (box, laptop, late):
        assert "[redacted-" in done(machine.strata(*PATIENT, *LOGIN))
        wait_for(f"a clean {machine.name}", lambda: is_clean(machine.root))
    for number in range(3):  # the machines race to give etcd their ledgers
        done(late.strata(*PATIENT, "once", "--key", f"k{number}", "--", "echo", f"secret-{number}"))
        late.ask("redact", f"secret-{number}", "--yes", *PATIENT)
    await_confirmation(late)

    assert not is_clean(box.disk.path)  # etcd's write-ahead log
    done(box.at_terminal("cluster", "end", *PATIENT))
    await_plain_copy(box)
    wait_for("a clean disk", lambda: is_clean(box.disk.path))


run(every_machine_redacts)
