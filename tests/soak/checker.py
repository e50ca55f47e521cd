"""Compares the copies, at rest, with the journal. It uses commands and files, as a user does."""

from collections import Counter, defaultdict
from datetime import datetime
from typing import Any, Iterator

import blocks
import person
from agent import LIMIT, PRICE
from journal import Journal, Outcome, Write, numbers_in, tag
from world import FILES, Copy, World

DATE_SLACK_S = 60  # for a machine that adjusts its clock; the wrong clocks are an hour off or more


def check(world: World) -> None:
    check_effects(world)
    for copy in filter(world.decides, world.copies):
        person.settle_doubts(world, copy)
    world.exchange()
    check_logs(world)
    check_budgets(world)
    for copy in world.copies:
        check_health(world, copy)
        check_tasks(world, copy)
        check_messages(world, copy)
        check_secrets(world, copy)
    for name in FILES:
        check_file(world, name)


def check_health(world: World, copy: Copy) -> None:
    doctor = world.run(copy.root, world.strata, "doctor")
    if doctor.status != 0:
        findings = [line for line in doctor.out.splitlines() if not line.startswith("ok")]
        world.journal.fault("doctor is not content", f"{copy.name}: {findings} {doctor.err}")
    audit = world.run(copy.root, world.strata, "audit", "--json", "--limit=0")
    for finding in audit.data["findings"]:
        if finding["kind"] != "lost_update":  # the agents overwrite each other
            world.journal.fault("the audit objects", f"{copy.name}: {finding}")
    if waiting := world.ask(copy.root, "status")["waiting"]:
        world.journal.fault("records wait for ever", f"{waiting} on {copy.name}")


def check_presence(journal: Journal, write: Write, count: int, place: str) -> None:
    if count == 0 and write.owed:
        journal.fault(f"lost from {place}", write)
    if count > 0 and write.outcome is Outcome.NOTHING:
        journal.fault(f"refused, but in {place}", write)
    if count > 1:
        journal.fault(f"twice in {place}", write)


def events(world: World, copy: Copy) -> Iterator[Any]:
    page: Any = {"more": True, "next": 0}
    while page["more"]:
        page = world.ask(copy.root, "log", "--since", str(page["next"]), "--limit", "5000")
        yield from page["events"]


def dates_of_writes(world: World, copy: Copy) -> dict[int, list[float]]:
    dates: dict[int, list[float]] = defaultdict(list)
    for event in events(world, copy):
        if event["kind"] == "count":
            numbers = [event["delta"]]
        elif event["kind"] == "edit":
            added = [line for line in event["changes"].splitlines() if line.startswith("+")]
            numbers = numbers_in(" ".join(added))
        else:
            numbers = numbers_in(event.get("value") or "")
        for number in set(numbers):
            dates[number].append(datetime.fromisoformat(event["time"]).timestamp())
    return dates


def check_total(world: World, dates: dict[int, list[float]]) -> None:
    rest = world.ask(world.decider.root, "count", "steps")["total"]
    sums = 1  # bit i: the steps that may or may not count can add up to i
    for write in world.journal.of("count"):
        if write.owed or dates[write.number]:
            rest -= write.number
        elif write.rolled_back and write.outcome is not Outcome.NOTHING:
            sums |= sums << write.number
    if rest < 0 or not sums >> rest & 1:
        world.journal.fault("wrong total", f"it differs from its steps by {rest}")


def check_logs(world: World) -> None:
    """A copy that received a snapshot lacks that part of the history. The author's copy has it."""
    journal = world.journal
    logs = [dates_of_writes(world, copy) for copy in world.copies]
    dates = {w.number: max((log[w.number] for log in logs), key=len) for w in journal.writes}
    check_total(world, dates)
    # Strata may repeat these records. The files and the tasks show that they count once.
    repeatable = ("append", "insertion", "rewrite", "done")
    for write in journal.of("fact", "count", "task", "queued", "message", *repeatable):
        count = len(dates[write.number])
        if count > 0 or not write.rolled_back:
            count = min(1, count) if write.kind in repeatable else count
            check_presence(journal, write, count, "the log")
    # Another command, with its own clock, may record the other kinds.
    for write in journal.of("fact", "count", "task", "message", "append"):
        if write.owed and write.dates and (found := dates[write.number]):
            first, last = write.dates
            if not any(first - DATE_SLACK_S <= date <= last + DATE_SLACK_S for date in found):
                journal.fault("wrong date", f"{write}: {found[0] - first:+.0f} s")


def check_tasks(world: World, copy: Copy) -> None:
    journal = world.journal
    tasks = {task["title"]: task for task in world.ask(copy.root, "list", "--all", "--limit", "0")}
    for write in journal.of("task", "queued"):
        task = tasks.get(tag(write.number))
        check_presence(journal, write, int(task is not None), "the tasks")
        if task and task["state"] == "cancelled":
            journal.fault("task cancelled by itself", write)
        if task and write.owed and write.kind == "task" and str(task["seq"]) != write.subject:
            journal.fault("task has another number", f"{write}: {task['seq']}")
    ends = Counter(title for write in journal.of("done") if write.owed for title in write.saw)
    for title, count in ends.items():
        if count > 1:
            journal.fault("task done twice", tag(title))
        if tasks.get(tag(title), {}).get("state") != "done":
            journal.fault("task not done any more", tag(title))


def check_messages(world: World, copy: Copy) -> None:
    journal = world.journal
    for agent in copy.agents:
        inbox = world.ask(copy.root, "inbox", "--agent", agent, "--limit", "0")
        waiting = [number for message in inbox for number in numbers_in(message["text"])]
        reads = [write for write in journal.of("read") if write.subject == agent]
        surely = Counter(waiting + [n for read in reads if read.owed for n in read.saw])
        perhaps = {n for read in reads if read.outcome is not Outcome.NOTHING for n in read.saw}
        for write in journal.of("message"):
            if write.subject == agent:
                count = surely[write.number] or int(write.number in perhaps)
                check_presence(journal, write, count, "the inbox")


def check_secrets(world: World, copy: Copy) -> None:
    secrets = "\n".join(write.subject for write in world.journal.of("redaction") if write.owed)
    if secrets and (found := world.run(copy.root, "grep", "-raoF", secrets, str(copy.state)).out):
        world.journal.fault("a redacted secret stays", found[:500])


def check_effects(world: World) -> None:
    """No restore excuses anything here."""
    journal, effects = world.journal, world.effects()
    for key, calls in effects.items():
        if len(calls) > 1:
            journal.fault("effect twice", f"{key}: {[*map(tag, calls)]}")
    for write in journal.of("once", "spend"):
        calls = effects.get(write.subject, [])
        if write.outcome is Outcome.NOTHING and write.number in calls:
            journal.fault("refused, but run", write)
        if write.outcome is Outcome.KEPT and (len(write.saw) != 1 or write.saw[0] not in calls):
            journal.fault("wrong output of an operation", f"{write}: {write.saw}, not {calls}")


def check_budgets(world: World) -> None:
    """A budget covers its effects, unless a restore has taken some of its spends away."""
    effects = Counter(key.partition("/")[2] for key in world.effects())
    restored = {w.subject.partition("/")[2] for w in world.journal.of("spend") if w.rolled_back}
    for budget in world.ask(world.decider.root, "budget")["budgets"]:
        cost, spent = PRICE * effects[budget["name"]], int(budget["spent"])
        covered = spent <= cost <= spent + int(budget["set_aside"]) <= LIMIT
        if not covered and budget["name"] not in restored:
            world.journal.fault("wrong budget", f"effects for {cost}: {budget['text']}")


def check_file(world: World, name: str) -> None:
    journal = world.journal
    texts = {(tree / name).read_text() for copy in world.copies for tree in copy.trees}
    if len(texts) > 1:
        journal.fault("files differ", name)
    writes = [write for write in journal.writes if write.subject == name]
    perhaps_removed = {number for write in writes for number in write.saw}
    removed = {number: write for write in writes if write.owed for number in write.saw}
    for text in texts:
        blocks.check(journal, name, text)
        present = set(numbers_in(text))
        for number in sorted(present & removed.keys()):
            addition = next((write for write in writes if write.number == number), tag(number))
            journal.fault("removed line is back", f"{addition} after {removed[number]}")
        for write in writes:
            if write.kind != "removal" and write.number not in perhaps_removed:
                check_presence(journal, write, int(write.number in present), "the file")
