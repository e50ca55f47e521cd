"""Judges what the holders of one lock have read from a counter file and a list file. Pure; see locked_files.py.

Each holder takes the next number from the counter, and appends its name to the list. The writes of a holder that has
released are *due*:

- to every later holder on its replica, because they share the files;
- to the next grant, unless that grant has warned;
- to every later grant without a warning, unless the release has warned.

A holder must find the element of each holder that is due to it, and its number must be higher than theirs. A release
without a warning also passes on the elements that its holder has read.

If neither of two holders is due to the other, their writes are concurrent, and the counter may show either number.
So the counter names its writer. It may fall behind a holder only if it has counted on from such a concurrent write.

Only holders write these files, and they mean what they do. So a warning that one is on hold or missing is a fault.
"""

import re
from collections import defaultdict
from dataclasses import dataclass, field
from typing import Collection, Iterator


@dataclass(frozen=True)
class Holding:
    name: int  # its element of the list, and its signature in the counter
    replica: str
    token: int
    number: int  # one more than it has read
    read_from: int  # who had written the number that it has read
    elements: frozenset[int]  # of the list that it has read
    released: bool  # False: it was killed, its lease was lost, or its release has failed
    grant_warned: bool = False
    release_warned: bool = False

    def __str__(self) -> str:
        return f"w{self.name}w (token {self.token} on {self.replica})"


@dataclass
class Verdict:
    faults: list[tuple[str, str]] = field(default_factory=list)  # the kind, and details
    handovers: int = 0  # grants that had to bring the last holder's writes from another replica
    excused: int = 0  # holders that released, and whose number was not above all earlier such numbers


class History:
    def __init__(self, holdings: Collection[Holding], other_tokens: Collection[int] = ()) -> None:
        """`other_tokens` may name grants whose holders have read nothing."""
        self.holdings = sorted(holdings, key=lambda holding: holding.token)
        self.by_name = {holding.name: holding for holding in holdings}
        self.due: dict[int, set[int]] = {}
        self.due_elements: dict[int, set[int]] = {}
        self.handovers = 0

        by_token = {holding.token: holding for holding in holdings}
        tokens = sorted({*by_token, *other_tokens})
        self._find_dues({token: by_token[last] for last, token in zip(tokens, tokens[1:]) if last in by_token})

    def _find_dues(self, predecessors: dict[int, Holding]) -> None:
        promised: set[int] = set()
        passed_on: set[int] = set()
        local: dict[str, set[int]] = defaultdict(set)
        for holding in self.holdings:
            due = local[holding.replica]
            last = predecessors.get(holding.token)
            if not holding.grant_warned:
                due |= promised
                if last and last.released:
                    due.add(last.name)
                    self.handovers += last.replica != holding.replica

            self.due[holding.name] = due.copy()
            self.due_elements[holding.name] = due | (set() if holding.grant_warned else passed_on)
            if holding.released:
                due.add(holding.name)
            if holding.released and not holding.release_warned:
                promised.add(holding.name)
                passed_on |= holding.elements

    def _sources(self, holding: Holding) -> Iterator[int]:
        """The holders through which the counter has come to this holder's number, from the last to the first."""
        source = self.by_name.get(holding.read_from)
        while source and source.number < holding.number:
            yield source.name
            holding, source = source, self.by_name.get(source.read_from)

    def _may_fall_behind(self, holding: Holding, earlier: Holding) -> bool:
        if earlier.name not in self.due[holding.name]:
            return True

        rivals = set(self._sources(holding)) - {earlier.name, *self._sources(earlier)}
        return any(name not in self.due[earlier.name] and earlier.name not in self.due[name] for name in rivals)

    def _judge_number(self, holding: Holding, verdict: Verdict) -> None:
        earlier = (other for other in self.holdings if other.released and other.token < holding.token)
        ahead = [other for other in earlier if other.number >= holding.number]
        wronged = [other for other in ahead if not self._may_fall_behind(holding, other)]
        if wronged:
            other = min(wronged, key=lambda one: one.number)
            kind = "number twice" if other.number == holding.number else "the counter went back"
            verdict.faults.append((kind, f"{holding} took {holding.number}, after {other} took {other.number}"))
        elif ahead:
            verdict.excused += 1

    def judge(self, handovers_min: int) -> Verdict:
        verdict = Verdict(handovers=self.handovers)
        for holding in self.holdings:
            if missing := self.due_elements[holding.name] - holding.elements:
                names = ", ".join(str(self.by_name.get(name, f"w{name}w")) for name in sorted(missing)[:3])
                verdict.faults.append(("missing element", f"{holding} lacks {len(missing)}: {names}"))
            if holding.released:
                self._judge_number(holding, verdict)

        if self.handovers < handovers_min:
            verdict.faults.append(("too few handovers to judge", f"{self.handovers} of {handovers_min}"))
        return verdict


def faults_at_rest(elements: list[int], released: Collection[int]) -> Iterator[tuple[str, str]]:
    """Once the replicas have exchanged their records, no warning is an excuse."""
    for name in sorted(set(released) - set(elements)):
        yield "element lost for good", f"w{name}w"
    if len(set(elements)) < len(elements):
        yield "element twice", ", ".join(f"w{name}w" for name in sorted(set(elements)) if elements.count(name) > 1)


def overruled_files(warnings: str) -> list[str]:
    return re.findall(r"(locked/\S+) \((?:here: |on \S+: )?(?:on hold|missing)\)", warnings)
