"""An agent with the file tools of OpenClaw (read, write, edit) and a shell (rm, mv)."""

import itertools
from contextlib import contextmanager
from os.path import commonprefix
from typing import Callable, Iterator

from files_journal import Round, Save
from files_replica import Replica
from files_texts import Change

CALL_IDS = itertools.count(1)


def replacement(before: str, after: str) -> tuple[str, str]:
    """The arguments of an edit: the lines that differ, with enough lines above them to be unique."""
    old, new = before.splitlines(keepends=True), after.splitlines(keepends=True)
    start = len(commonprefix([old, new]))
    while min(len(old), len(new)) > start and old[-1] == new[-1]:
        old.pop()
        new.pop()
    while start > 0 and before.count("".join(old[start:])) != 1:
        start -= 1
    return "".join(old[start:]), "".join(new[start:])


class Agent:
    def __init__(self, replica: Replica, name: str, hooked: bool, journal: Round,
                 meanwhile: Callable[[Replica], None]) -> None:
        self.replica = replica
        self.name = f"{name}-{replica.name}"
        self.hooked = hooked
        self.journal = journal
        self.meanwhile = meanwhile  # what may happen between a tool and its hooks
        self.known: dict[str, str] = {}  # its last read of each file, with its own edits

    @contextmanager
    def tool(self, name: str, path: str, **arguments: object) -> Iterator[dict[str, object]]:
        """Yields the report for the post-tool hook."""
        call: dict[str, object] = {
            "session_id": self.name,
            "tool_name": name,
            "tool_use_id": str(next(CALL_IDS)),
            "tool_input": dict(arguments, path=path),
        }
        if self.hooked:
            self.replica.hook("pre-tool", call)
            self.meanwhile(self.replica)
        elif name != "read" and self.replica.unrecorded.get(path, self.name) != self.name:
            self.replica.ask("status")  # Strata cannot keep a text that none of its processes could read

        with self.replica.paused():
            yield call

        if self.hooked:
            self.meanwhile(self.replica)
            self.replica.hook("post-tool", call)

    def read(self, path: str) -> None:
        with self.tool("read", path) as report:
            text = self.replica.read(path)
            self.replica.machine.site.trace(f"{self.name} reads {path}: {text!r}")
            if text is None:
                report["error"] = "no such file"
                self.known.pop(path, None)
            else:
                report["tool_response"] = {"content": text}
                self.known[path] = text

    def write(self, path: str, change: Change, by_rename: bool = False) -> None:
        with self.tool("write", path, content=change.text):
            self.note("writes", path, self.known.get(path), change.text, change.entry)
            self.replica.write(path, change.text, by_rename)
        self.known[path] = change.text

    def edit(self, path: str, change: Change) -> None:
        """Like the real tool, it fails unless the old text is in the file exactly once."""
        old, new = replacement(self.known[path], change.text)
        with self.tool("edit", path, edits=[{"oldText": old, "newText": new}]) as report:
            current = self.replica.read(path)
            if current is None or current.count(old) != 1:
                report["error"] = "the old text was not found"
                del self.known[path]
                return
            text = current.replace(old, new)
            self.note("edits", path, current, text, change.entry)
            self.replica.write(path, text)
        self.known[path] = change.text

    def remove(self, path: str, new_path: str | None = None) -> None:
        if path in self.replica.unrecorded:
            self.replica.ask("status")
        self.known.pop(path, None)

        with self.replica.paused():
            text = self.replica.read(path)
            if text is None:
                return
            self.note("removes", path, text, None)
            if new_path:
                self.note("renames it to", new_path, None, text)
            self.replica.remove(path, new_path)

    def note(self, verb: str, path: str, base: str | None, text: str | None, entry: str = "") -> None:
        save = Save(self.replica.name, self.name, self.hooked, path, base, self.replica.read(path), text, entry)
        self.journal.saves.append(save)
        self.replica.unrecorded[path] = self.name
        self.replica.machine.site.trace(f"{self.name} {verb} {path}{' (stale)' * save.stale}: {text!r}")
