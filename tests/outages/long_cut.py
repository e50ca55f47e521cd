"""A member that is cut off for long gives up its dead connections. Usage: long_cut.py STRATA

With them, it could not vote for up to two minutes after the cut.
"""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "soak"))

import formation
from machines import Machine, Site, prepare, wait_for

SKIPPED = 77
PORT_OF_MEMBERS = 7423


def etcd_of(machine: Machine) -> set[int]:
    return {pid for pid, name in machine.processes().items() if name == "etcd"}


def play(site: Site, desk: Machine, box: Machine, pi: Machine) -> None:
    desk.ask("init")
    formation.form(site.machines)
    # As after the cut of one link: the services hear each other again, but the members do not.
    (of_pi,) = etcd_of(pi)
    wait_for("a healthy member", lambda: formation.is_healthy(pi))
    site.network.cut_port(pi.address, PORT_OF_MEMBERS)
    wait_for("a new etcd", lambda: etcd_of(pi) - {of_pi})
    site.network.heal()
    wait_for("healthy members", lambda: all(map(formation.is_healthy, site.machines)))

    of_box = etcd_of(box)
    assert etcd_of(desk)
    site.network.isolate(desk.address)
    wait_for("the end of its etcd", lambda: not etcd_of(desk))
    assert etcd_of(box) == of_box, "the majority was disturbed"
    site.network.heal()
    pi.power_off()
    formation.wait_for_ledger(box)


def main() -> None:
    prepare()
    with Site(sys.argv[1]) as site:
        if site.network.namespaces:
            return play(site, *(site.add(name) for name in formation.NAMES))
    print("skipped: a cut needs namespaces")
    sys.exit(SKIPPED)


if __name__ == "__main__":
    main()
