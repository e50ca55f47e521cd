"""Gives a history to our own checks, and to the third-party checkers that this machine has."""

import json
import os
import shutil
import subprocess
from dataclasses import asdict
from pathlib import Path
from typing import Iterator

import invariants
from history import LINEARIZABLE, Event
from process import HANG_S, Stuck

# The variable that names each checker, and its name on PATH.
PROGRAMS = {"Porcupine": ("STRATA_PORCUPINE", "strata-porcupine"), "AWDIT": ("STRATA_AWDIT", "awdit")}


def find(checker: str) -> str | None:
    variable, name = PROGRAMS[checker]
    return os.environ.get(variable) or shutil.which(name)


def describe() -> Iterator[str]:
    for checker, (variable, name) in PROGRAMS.items():
        missing = f"SKIP {checker}: {variable} is not set, and {name} is not on PATH"
        yield f"{checker} checks the histories" if find(checker) else missing


def as_transactions(events: list[Event]) -> Iterator[str]:
    """Plume's format: r or w(key,value,session,transaction). A post changes its key from 0 to 1."""
    posts = [event for event in events if event.action == "post"]
    sessions: dict[object, int] = {}
    for i, event in enumerate(events):
        # A client's later calls need not see a post of unknown outcome.
        session = sessions.setdefault(event.client if event.verdict == "yes" else i, len(sessions))
        if event.action == "post" and event.verdict in ("yes", "unknown"):
            yield f"r({event.value},0,{session},{i})"  # puts the initial state before the write
            yield f"w({event.value},1,{session},{i})"
        elif event.action == "survey" and event.verdict == "yes":
            saw = set(event.saw)
            begun = {p.value for p in posts if p.kind == event.kind and p.began < event.ended}
            yield from (f"r({key},{int(key in saw)},{session},{i})" for key in sorted(begun | saw))


def ask(command: list[str], good: str, bad: str) -> str:
    """A checker that crashes or gives up has neither accepted nor rejected the history."""
    answer = subprocess.run(command, capture_output=True, text=True, timeout=HANG_S)
    lines = answer.stdout.splitlines()
    if good not in lines and bad not in lines:
        raise Stuck(f"{command} gives no verdict: {answer.stdout} {answer.stderr}")
    return "" if good in lines else answer.stdout[:1000]


def objections(events: list[Event], path: Path) -> dict[str, str]:
    """For each checker that ran, why it rejects the history, or "". The history stays in `path`."""
    path.write_text("".join(json.dumps(asdict(event)) + "\n" for event in events))
    found = {"invariants": next(invariants.violations(events), "")}
    if (program := find("Porcupine")) and any(event.kind in LINEARIZABLE for event in events):
        found["Porcupine"] = ask([program, str(path)], "linearizable", "not linearizable")
    if (program := find("AWDIT")) and (lines := list(as_transactions(events))):
        plume = path.with_suffix(".plume")
        plume.write_text("\n".join(lines))
        command = [program, "check", "--isolation=causal", "--report-mode=first", str(plume)]
        found["AWDIT"] = ask(command, "Consistent.", "Inconsistent.")
    return found
