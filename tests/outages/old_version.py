"""A program from before clusters runs on the machines of one. Usage: ... STRATA OLD_DIRECTORY

Its records reach the other machines. It must not decide anything in its copy of the ledger.
"""

import subprocess
import sys
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS / "soak"))

import formation
from machines import Machine, Site, prepare, wait_for


def work_beside(old: str, machine: Machine, other: Machine) -> None:
    name = machine.name
    assert machine.run(old, "fact", "set", name, "by", "old").status == 0
    wait_for("the old program's fact", lambda: other.strata("get", name, "by").out == "old\n")
    other.ask("fact", "set", name, "by", "new")
    wait_for("the answer", lambda: machine.run(old, "fact", "get", name, "by").out == "new\n")
    for command in ("next", "lock acquire free", "once --key mail -- touch effect"):
        answer = machine.run(old, *command.split())
        assert answer.status > 0 and "made by a newer" in answer.err, answer
    assert not (machine.root / "effect").exists()
    formation.wait_for_ledger(machine)


def play(old: str, desk: Machine, box: Machine) -> None:
    for command in ("init --name desk", "add first", "once --key before -- date +%N"):
        assert (before := desk.run(old, *command.split())).status == 0
    token = desk.run(old, "lock", "acquire", "deploy").out.strip()
    formation.form([desk, box])
    assert box.strata("once", "--key", "before", "--", "date", "+%N").out == before.out
    assert box.ask("fence", "deploy", token)["held"]
    work_beside(old, desk, box)
    work_beside(old, box, desk)
    assert box.ask("next")["title"] == "first"
    formation.wait_until_equal([desk, box])
    assert desk.ask("doctor")["healthy"] and box.ask("doctor")["healthy"]


def main() -> None:
    prepare()
    build = [str(TESTS / "compat/build-old.sh"), sys.argv[2]]
    old = subprocess.run(build, stdout=subprocess.PIPE, text=True)
    if old.returncode != 0:
        sys.exit(old.returncode)
    with Site(sys.argv[1]) as site:
        play(old.stdout.strip(), site.add("desk"), site.add("box"))


if __name__ == "__main__":
    main()
