#!/usr/bin/env python3
"""readme.py - the README's commands work when a person copies them, from top to bottom.

It runs each `strata` command of an indented block or a sentence in one new directory; tests/manual/tour.sh runs the fenced blocks.
It does not build or install: for those commands, it checks that their scripts and Make targets exist. The README also has to name this version.
"""
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from desk import Desk

ROOT = Path(__file__).resolve().parents[4]


def commands(text: str) -> Iterator[str]:
    for found in re.finditer(r"^    (\S.*)|`((?:strata|make) [^`]*)`", text, re.M):
        yield from re.sub(r" +#.*", "", found[1] or found[2]).replace("\n", " ").split(" && ")


def fault(desk: Desk, command: str) -> str | None:
    program, *words = command.removeprefix("sudo ").split()
    if program == "make":
        rules = (ROOT / "Makefile").read_text(encoding="utf-8")
        targets = " ".join(re.findall(r"^([\w -]+):", rules, re.M)).split()
        return next((f"no target {word}" for word in words if "=" not in word and word not in targets), None)
    if program.startswith("scripts/"):
        return None if os.access(ROOT / program, os.X_OK) else "no such script"
    if program != "strata":
        return None
    if words[0] == "serve":  # it prints its link, and runs until it is stopped
        with subprocess.Popen(["sh", "-c", f"exec {command}"], cwd=desk.dir, env=desk.env,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as server:
            assert server.stdout
            link = server.stdout.readline()
            server.terminate()
        return None if b"http://" in link else "printed no link"
    result = desk.attempt(command)
    return None if result.returncode == 0 else result.stderr or f"exit {result.returncode}"


def main() -> None:
    text = (ROOT / "README.md").read_text(encoding="utf-8")
    copied = list(commands(text))
    assert sum(command.startswith("strata ") for command in copied) >= 5
    with tempfile.TemporaryDirectory() as home:
        desk = Desk(Path(home))
        assert f"This is version {desk.attempt('strata --version').stdout.split()[1]}." in text
        assert all(fault(desk, wrong) for wrong in ("strata history", "make nothing", "scripts/none.sh"))
        faults = [f"README.md: {command}: {why}" for command in copied if (why := fault(desk, command))]
    sys.exit("\n".join(faults) or 0)


if __name__ == "__main__":
    main()
