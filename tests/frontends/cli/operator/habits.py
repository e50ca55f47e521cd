#!/usr/bin/env python3
"""habits.py - each command of habits.txt works, or names the right command with options that exist."""
import re
import sys
import tempfile
from pathlib import Path

from desk import Desk

START = """strata init --new; strata add one; strata add two; strata add three; strata done 3
    strata fact set api port 8080 --agent bob; strata lock acquire build
    echo one >NOTES.md; strata track NOTES.md"""


def fault(desk: Desk, typed: str, right: str) -> str | None:
    result = desk.attempt(f"strata {typed}")
    if result.returncode == 0:
        ran = desk.run(f"strata {typed} --help")
        return None if ran.startswith(f"strata {right} - ") else f"ran {ran.splitlines()[0]}"
    named = re.search(r"did you mean `strata ([^`]*)`", result.stderr)
    if named is None or not f"{named[1]} ".startswith(f"{right} "):
        return result.stderr
    # The parser checks a command and its options before it answers --help.
    check = desk.attempt(f"strata {named[1]} --help")
    return None if check.returncode == 0 else f"suggests {named[1]}: {check.stderr}"


def main() -> None:
    lines = Path(__file__).with_suffix(".txt").read_text(encoding="utf-8").splitlines()
    habits = [line.split(" | ") for line in lines if not line.startswith("#")]
    assert len(habits) >= 67
    faults = []
    with tempfile.TemporaryDirectory() as home:
        desk, state = None, ""
        for number, (typed, right) in enumerate(habits):
            if desk is None or desk.run("strata log --all") != state:
                desk = Desk(Path(home, str(number)))
                desk.run(START)
                state = desk.run("strata log --all")
            if why := fault(desk, typed, right):
                faults.append(f"strata {typed}: should lead to `{right}`: {why.strip()}")
        desk = Desk(Path(home, "promised"))
        desk.run(START)
        desk.run("""strata edit 1 --title first; strata start 1; strata ls | grep 'claimed  first'
            strata set api port 1; test "$(strata get api port)" = 1""")
    sys.exit("\n".join(faults) or 0)


if __name__ == "__main__":
    main()
