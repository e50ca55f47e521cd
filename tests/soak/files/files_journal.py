"""What the agents and the operator saw in one round. The checker gets nothing else.

Most lines carry a unique token, such as `w17w`. A changed line gets a new one.
"""

import re
from dataclasses import dataclass, field

Files = dict[str, str]  # the text, by path
TOKEN = re.compile(r"w\d+w")
QUEUE = "QUEUE.md"


def tokens(text: str | None) -> set[str]:
    return set(TOKEN.findall(text or ""))


@dataclass
class Save:
    """One file operation. A text of None means that there is no file. A rename is two saves."""

    replica: str
    agent: str
    hooked: bool
    path: str
    base: str | None  # the text that the agent meant to change
    replaced: str | None  # the text on disk at that moment
    text: str | None
    entry: str = ""  # lines that belong together

    @property
    def added(self) -> set[str]:
        return tokens(self.text) - tokens(self.base)

    @property
    def removed(self) -> set[str]:
        return tokens(self.base) - tokens(self.text)

    @property
    def stale(self) -> bool:
        return self.base != self.replaced

    @property
    def blind(self) -> bool:
        """It overwrote a file that the agent had never read."""
        return self.base is None and self.replaced is not None


@dataclass(frozen=True)
class Item:
    """An entry of `pending` or `pending --unseen`."""

    id: str
    kind: str  # "unseen", "conflict", or the problem of a file, such as "returned"
    path: str
    text: str = ""


@dataclass
class Round:
    start: Files  # all replicas had these
    saves: list[Save] = field(default_factory=list)
    looks: list[tuple[str, Files]] = field(default_factory=list)  # a replica's files after a step
    private: dict[str, str] = field(default_factory=dict)  # files of skipped kinds, and where each was written
    killed: set[str] = field(default_factory=set)  # replicas on which a process was killed
    pulled: set[str] = field(default_factory=set)  # replicas on which `git pull` moved HEAD

    depends: dict[str, str | None] = field(default_factory=dict)  # each task so far, and the one its author named
    ticked: set[str] = field(default_factory=set)
    task_lists: list[list[tuple[str, str]]] = field(default_factory=list)  # titles and states; the last is final

    end: dict[str, Files] = field(default_factory=dict)  # by replica
    items: set[Item] = field(default_factory=set)  # those that are new in this round
    histories: dict[str, str] = field(default_factory=dict)  # all earlier texts of deleted and skipped files
