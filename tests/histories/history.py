"""A history: the commands that clients called, when, and what Strata answered."""

from dataclasses import dataclass, field
from typing import Literal

# "no" is an answer about the state, such as "it is held". "nothing" only promises no effect.
# A call of unknown outcome may take effect at any later time.
Verdict = Literal["yes", "no", "nothing", "unknown"]

LINEARIZABLE = ("lock", "claim", "operation", "register")
CAUSAL = ("fact", "task", "message")


@dataclass(slots=True)
class Event:
    client: str
    kind: str  # of LINEARIZABLE or CAUSAL
    name: str  # of the object
    action: str
    verdict: Verdict
    began: float  # by the recorder's clock, which no mishap touches
    ended: float
    token: int = 0  # given by "acquire", shown by the others; for "swap", the expected value
    term: float = 0
    value: int = 0  # each write has its own
    saw: list[int] = field(default_factory=list)  # the posts that a "survey" found

    def __str__(self) -> str:
        return (
            f"[{self.began:.3f}-{self.ended:.3f} {self.client}: {self.action} {self.kind} "
            f"{self.name}, token {self.token}, value {self.value}: {self.verdict}]"
        )
