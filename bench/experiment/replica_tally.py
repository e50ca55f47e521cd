"""Counts the failures of a run on several machines, for the study and the demo.

It gets the agents' journal and the keys that the external service received. It knows neither the arm nor its files.
"""
from collections import Counter
from typing import NamedTuple


class Event(NamedTuple):
    """What an agent did or was told.

    wrote LINE           its save of the shared notes succeeded
    final notes TEXT     it read the notes after the last sync
    found, missed NAME   it looked for the result that a message names
    did STEP             it completed a step of a task
    began, finished TASK
    wanted KEY           it is about to ask for a side effect
    served, refused      the answer to a request for a claim or a side effect
    """
    kind: str
    subject: str
    at_s: float = 0


def tally(events: list[Event], effects: list[str]) -> dict[str, int]:
    def subjects(kind: str) -> list[str]:
        return [event.subject for event in events if event.kind == kind]

    lines = set(subjects("wrote"))
    final_notes = [text.splitlines() for text in subjects("final notes")] or [[]]
    keys = set(subjects("wanted"))
    tasks = set(subjects("began"))
    return {
        "lines": len(lines),
        "lost": len(lines - lines.intersection(*final_notes)),
        "steps": len(set(subjects("did"))),
        "redone": repeated(subjects("did")),
        "tasks": len(tasks),
        "unfinished": len(tasks - set(subjects("finished"))),
        "keys": len(keys),
        "effects": len(effects),
        "duplicated": repeated(effects),
        "never run": len(keys - set(effects)),
        "reads": len(subjects("found") + subjects("missed")),
        "stale": len(subjects("missed")),
        "requests": len(subjects("served") + subjects("refused")),
        "refused": len(subjects("refused")),
    }


def repeated(names: list[str]) -> int:
    return sum(count > 1 for count in Counter(names).values())


def wait_s(events: list[Event], effects: list[str]) -> float:
    """The time from the first request until one was served. An answer counts only if its effect arrived."""
    began = min(event.at_s for event in events if event.kind == "wanted")
    answers = [event.at_s for event in events if event.kind == "served" and event.subject in effects]
    return min(answers, default=float("inf")) - began
