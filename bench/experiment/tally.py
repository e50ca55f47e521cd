"""Counts the failures of one run. It knows only the agents' answers, the final state and the external effects."""
import statistics
from collections import defaultdict
from dataclasses import dataclass, field

from arms import TERM, Table

FAILURES = ("lost", "torn", "brought back", "taken twice", "done twice", "before its cause")


@dataclass
class Call:
    agent: str
    kind: str
    subject: str
    began: float
    ended: float = 0  # 0: not acknowledged, so it may or may not have happened
    answer: list[str] = field(default_factory=list)
    torn: bool = False


def subjects(calls: list[Call], kind: str) -> set[str]:
    return {call.subject for call in calls if call.kind == kind}


def lost_statuses(calls: list[Call], status: Table) -> int:
    allowed: dict[str, list[str]] = {}
    for call in calls:
        if call.kind == "status" and call.ended:
            allowed[call.agent] = [call.subject]
        elif call.kind == "status":
            allowed.get(call.agent, []).append(call.subject)
    return sum(status.get(agent) not in values for agent, values in allowed.items())


def taken_twice(acknowledged: list[Call]) -> int:
    """Grants of a task that was finished, or whose last term cannot have ended."""
    finished = {call.subject: call.ended for call in reversed(acknowledged) if call.kind == "finish"}
    grants: dict[str, list[Call]] = defaultdict(list)
    for call in acknowledged:
        if call.kind == "claim" and call.answer:
            grants[call.answer[0]].append(call)
    return sum(max(a.ended, b.ended) < a.began + TERM or finished.get(task, b.began) < b.began
               for task, calls in grants.items() for a, b in zip(calls, calls[1:]))


def standstill(acknowledged: list[Call]) -> float:
    """The longest time in which an agent waited, and no call of its kind was answered."""
    longest = 0.0
    for kind in {call.kind for call in acknowledged}:
        calls = sorted((call for call in acknowledged if call.kind == kind), key=lambda call: -call.ended)
        waiting_since = calls[0].began
        for call, answer_before in zip(calls, [call.ended for call in calls[1:]] + [0]):
            waiting_since = min(waiting_since, call.began)
            longest = max(longest, call.ended - max(waiting_since, answer_before))
    return longest


def tally(calls: list[Call], notes: Table, status: Table, effects: list[str]) -> dict[str, float]:
    calls = sorted(calls, key=lambda call: call.began)
    acknowledged = [call for call in calls if call.ended]
    return {
        "operations": len(acknowledged),
        "lost": len(subjects(acknowledged, "note") - subjects(calls, "strike") - set(notes)) + lost_statuses(calls, status),
        "torn": sum(call.torn for call in calls),
        "brought back": len(subjects(acknowledged, "strike") & set(notes)),
        "taken twice": taken_twice(acknowledged),
        "done twice": len(effects) - len(set(effects)),
        "before its cause": sum(call.kind == "read brief" and not call.answer for call in acknowledged),
        "held up ms": round(standstill(acknowledged) * 1000),
        "call ms": round(statistics.median([call.ended - call.began for call in acknowledged] or [0]) * 1000, 2),
    }
