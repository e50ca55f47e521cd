"""What the agents tried and what Strata answered. Strata never reads this."""

import enum
import itertools
import re
import threading
from collections import Counter
from dataclasses import dataclass

# Each write has a number of its own. A text carries it as a tag; a counter takes it as its step.
TAG = r"w([0-9]+)w"
SHOWN_MAX = 4  # faults of one kind


def say(text: str) -> None:
    print(f"soak: {text}", flush=True)


def tag(number: int) -> str:
    return f"w{number}w"


def numbers_in(text: str) -> list[int]:
    return [int(digits) for digits in re.findall(TAG, text)]


class Outcome(enum.Enum):
    KEPT = "acknowledged"
    NOTHING = "refused"
    UNKNOWN = "of unknown outcome"


@dataclass(slots=True)
class Write:
    number: int
    kind: str
    copy: str
    outcome: Outcome
    ended: float  # by the monotonic clock
    dates: tuple[float, float] | None = None  # its record is dated between these
    subject: str = ""  # a file, a key, a task
    saw: tuple[int, ...] = ()  # the writes that it read, replayed or removed
    rolled_back: bool = False  # by a restore; it may come back in a snapshot, without its history
    destroyed: bool = False  # by a restore, before it had left its copy

    @property
    def owed(self) -> bool:
        return self.outcome is Outcome.KEPT and not self.destroyed

    def __str__(self) -> str:
        fate = self.outcome.value + (", then destroyed" if self.destroyed else "")
        return f"{self.kind} {tag(self.number)} ({self.subject} on {self.copy}, {fate})"


class Journal:
    def __init__(self) -> None:
        self.numbers = itertools.count(1)
        self.writes: list[Write] = []
        self.tally: Counter[str] = Counter()
        self.faults: dict[str, list[str]] = {}
        self._lock = threading.Lock()

    def add(self, write: Write) -> None:
        self.writes.append(write)
        if write.outcome is Outcome.KEPT:
            self.count(write.kind)

    def of(self, *kinds: str) -> list[Write]:
        return [w for w in self.writes if w.kind in kinds]

    def count(self, what: str) -> None:
        with self._lock:
            self.tally[what] += 1

    def fault(self, kind: str, detail: object) -> None:
        with self._lock:
            details = self.faults.setdefault(kind, [])
            if str(detail) not in details:
                details.append(str(detail))
                if len(details) <= SHOWN_MAX:
                    say(f"FAULT: {kind}: {details[-1].strip()}")
