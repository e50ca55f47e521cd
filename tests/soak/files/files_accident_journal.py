"""What an accident did, and what the replicas showed after it. files_accident_rules.py gets nothing else."""

from dataclasses import dataclass, field
from typing import Any

from files_journal import Files


@dataclass(frozen=True)
class Case:
    """A pending item that came with the accident."""

    id: str
    kind: str
    files: tuple[str, ...]
    title: str
    answers: dict[str, list[str]]  # the arguments of each

    @staticmethod
    def of(listed: dict[str, Any]) -> "Case":
        files = listed["evidence"].get("files") or [listed["subject"]]
        answers = {answer["name"]: answer["argv"] for answer in listed["answers"]}
        return Case(listed["id"], listed["kind"], tuple(files), listed["title"], answers)


@dataclass
class Look:
    """Each by replica, after all records have arrived."""

    files: dict[str, Files] = field(default_factory=dict)
    cases: dict[str, list[Case]] = field(default_factory=dict)
    alarms: dict[str, list[str]] = field(default_factory=dict)  # the paths that `pending --unseen` has gained

    def names(self, replica: str, path: str) -> bool:
        return any(path in case.files for case in self.cases[replica])

    def names_anywhere(self, path: str) -> bool:
        return any(self.names(replica, path) for replica in self.cases)


@dataclass
class Accident:
    name: str
    rule: str = ""
    replica: str = ""  # where it happened
    before: Files = field(default_factory=dict)  # all replicas had these
    left: dict[str, str | None] = field(default_factory=dict)  # what it left on that disk; None: no file
    later: Files = field(default_factory=dict)  # a line that another replica has added to these files since
    must_ask: bool = False  # the joining text has lines that were never shared
    notes: str = ""  # what the writer's commands printed beside their answers

    after: Look = field(default_factory=Look)
    answer: str = ""  # the name of the operator's answer
    end: Look = field(default_factory=Look)
