"""The operator sets up the workspace, and reads and answers the pending items after each round."""

from typing import Iterator

from files_journal import Item, Round
from files_queue import list_tasks
from files_replica import Replica
from files_round import BUSY
from files_texts import Texts
from files_transports import Transport
from process import Stuck

QUESTIONS = ("vanished", "held", "missing")  # the replicas differ until these are answered


def pending(replica: Replica) -> Iterator[Item]:
    listed = replica.ask("pending", "--limit", "0")
    unseen = replica.ask("pending", "--unseen", "--limit", "0")
    for kind, entries in (("conflict", listed["pending"]), ("unseen", unseen["pending"])):
        for entry in entries:
            text = "\n".join(str(item.get("value")) for item in entry["items"])
            yield Item(entry["id"], kind, entry["entity"].removeprefix("file:"), text)

    for case in listed["cases"]:
        if case["kind"] == "deletion":
            yield Item(case["id"], "deletion", case["subject"])
        if case["kind"] == "file":
            for path in case["evidence"]["files"]:
                yield Item(path, case["evidence"]["problem"], path)


def history(replica: Replica, path: str) -> str:
    return replica.machine.strata("--json", "history", f"file:{path}", "--limit", "0").out


class Operator:
    def __init__(self, transport: Transport) -> None:
        self.transport = transport
        self.first = transport.replicas[0]
        self.old_guesses: set[str] = set()  # they stay listed, and must excuse nothing in later rounds

    def set_up(self, texts: Texts) -> None:
        self.transport.connect()
        for path in BUSY:
            self.first.write(path, texts.new(path).text)
        self.first.write("MEMORY.md", "\n".join(["# Memory\n", texts.entry(), texts.entry(), texts.entry()]))

        for replica in self.transport.replicas:
            replica.ask("view", "add", "queue", "--adopt")
            replica.ask("track", "./")
        self.transport.settle()

    def inspect(self, journal: Round) -> None:
        self.transport.settle()
        for replica in self.transport.replicas:
            items = {item for item in pending(replica) if item.id not in self.old_guesses}
            journal.items |= items
            if any(item.kind in QUESTIONS for item in items):
                replica.ask("track", "./")
                self.transport.settle()
        self.old_guesses |= {item.id for item in journal.items if item.kind == "unseen"}

        journal.end = {replica.name: replica.files() for replica in self.transport.replicas}
        deleted = [save.path for save in journal.saves if save.text is None]
        journal.histories = {path: history(self.first, path) for path in [*deleted, *journal.private]}
        list_tasks(self.first, journal)

        for item in journal.items:
            self.transport.site.trace(f"pending: {item}")
        for path in sorted({save.path for save in journal.saves}):
            self.transport.site.trace(f"the round ends with {path}: {self.first.read(path)!r}")

    def forget_guesses(self) -> None:
        self.old_guesses |= {item.id for item in pending(self.first) if item.kind == "unseen"}

    def close_offers(self) -> None:
        """Such an item is only on the replica of its save, and would count as one of the next accident."""
        for replica in self.transport.replicas:
            for path in {item.path for item in pending(replica) if item.kind == "guessed"}:
                replica.ask("track", path)

    def answer(self) -> None:
        """One answer may settle or change other items, so it lists them again each time."""
        answered: set[Item] = set()
        while item := self.next_item(answered):
            answered.add(item)
            if item.kind == "returned":
                self.first.ask("track", item.path)
            elif item.kind == "deletion":
                self.first.ask("resolve", item.id, "--restore")
            else:
                self.resolve(item)
        if answered:
            self.transport.settle()

    def resolve(self, item: Item) -> None:
        """The lines of this conflict may have changed since, or the file may be gone. Then only its own text can be taken."""
        answer = self.first.machine.strata("resolve", item.id, "--take", "1", "--wait", "150s")
        if "later edits have changed" in answer.err or "has been renamed or deleted" in answer.err:
            self.first.ask("resolve", item.id, "--take", "latest")
        elif answer.status != 0:
            raise Stuck(f"`resolve {item.id}`: exit {answer.status}: {answer.err}")

    def next_item(self, answered: set[Item]) -> Item | None:
        for item in pending(self.first):
            if item.kind in ("returned", "conflict", "deletion") and item not in answered:
                return item
        return None
