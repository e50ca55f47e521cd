#!/usr/bin/env python3
"""What each daily command, MCP tool, hook and page of the dashboard costs in a workspace with ten times the data.

The workspaces take turns, and the median of the processor time counts. The ledger's background process is left out.
The table has the highest ratios. All rows go to standard error.
"""
import itertools
import json
import os
import re
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import NamedTuple

from benchmark import print_table, setting
from costs import medians_of_turns, own_cost_ms
from folder_pairs import Shared, fresh_home, run

GIVEN = setting()
SCALE = GIVEN.size(10, 1)
TURNS = GIVEN.size(5, 1)
ROWS_SHOWN = 10
NOTE = "notes/0/0.md"
LOG = "log.md"
# The kernel reports the time of a running server in ticks, so a page is loaded until this many have passed.
TICKS_MIN = GIVEN.size(15, 1)
NUMBERS = itertools.count(1)

# In each of these, {n} is a number that no other call has had. Commands before a `;` are not timed.
COMMANDS = [
    "status", "prime", "pending", "health", "list", "list --all", "ready", "blocked", "board", "show 7", "chain 7", "report",
    "add errand-{n}", "comment 7 remark-{n}", "update 7 --title title-{n}", "next --more", "next --more; done {task} --no-code",
    "next --more; checkpoint {task} --data step-{n}", "next --more; release {task}", "send bob hello-{n}", "inbox", "agent list", "beat",
    "fact get service-7 port", "fact set service-7 port {n}", "fact list", "search service", "history service-7", "count visits +1",
    "once --key job-{n} -- true", "op list", "op show earlier-1", "lock deploy -- true", f"lock {NOTE} -- true", "lock list",
    "reserve src/{n}.c", "reserve list", "budget", "log", "log --all", "log --ops", "log --task 7", "log --by bob", "log --patch",
    f"log --patch {LOG}", f"log --file {NOTE}", f"blame {LOG}", f"append {LOG} line-{{n}}", f"revert {LOG} --to {{begun}} --dry-run",
    f"diff --since {{begun}} {LOG}", "diff --since {ended}", "track", "landing list",
]
TOOLS: list[tuple[str, dict[str, str]]] = [
    ("prime", {}), ("add", {"title": "errand {n}"}), ("next", {"how": "more"}), ("plan", {"id": "7", "action": "comment", "text": "{n}"}),
    ("fact_set", {"entity": "service-7", "attribute": "port", "value": "{n}"}), ("fact_search", {"words": "service"}),
    ("message", {}), ("once_begin", {"key": "tool-{n}", "what": "send a mail"}), ("reserve", {"path": "src/{n}.c"}),
]
HOOKS = [("session-start", ""), ("pre-tool", "Read"), ("post-tool", "Read"), ("pre-tool", "Edit"), ("post-tool", "Edit"),
         ("pre-tool", "Bash"), ("post-tool", "Bash"), ("stop", ""), ("session-end", "")]
PAGES = {
    "overview": ["status", "pending --limit=30", "board --limit=60", "agent list", "coordinator show", "output --attempts",
                 "reserve list", "lock list", "budget", "landing list", "log --all --hide-internal --limit=20"],
    "task": ["show 7", "chain 7", "op list --task=7", "output --attempts 7", "log --all --task=7 --limit=50"],
    "timeline": ["log --all --hide-internal --limit=100"],
    "messages": ["log --all --kind=message --hide-internal --limit=500"],
    "facts": ["fact list --limit=100"],
    "files": ["track --shared"],
    "file": [f"blame --limit=500 {LOG}", f"log --patch --limit=10 {LOG}"],
    "report": ["report --lanes --limit=20"],
}


def now() -> str:
    """A time after all earlier writes, and before all later ones."""
    time.sleep(1)
    stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    time.sleep(0.1)
    return stamp


class Workspace(Shared):
    """The second folder is used only if the workspace is shared."""

    def __init__(self, top: Path, scale: int) -> None:
        super().__init__(GIVEN.strata, top, 20 * scale)
        self.scale = scale
        self.words: dict[str, str] = {}
        run(self.a, GIVEN.strata, "init", "--name", "a")
        self.add_tasks()
        self.add_facts()
        self.add_activity()
        run(self.a, GIVEN.strata, "track", "./", "--all")
        self.add_versions()

    def strata(self, words: Sequence[str], given: str = "") -> str:
        done = subprocess.run([GIVEN.strata, "--agent", "ann", *words], cwd=self.a, input=given, capture_output=True, text=True)
        assert done.returncode == 0, f"{words} has failed: {done.stderr}"
        return done.stdout

    def call_tools(self, calls: Sequence[tuple[str, dict[str, str]]]) -> None:
        hello = {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "survey", "version": "1"}}
        requests = [("initialize", hello), *(("tools/call", {"name": tool, "arguments": given}) for tool, given in calls)]
        lines = (json.dumps({"jsonrpc": "2.0", "id": n, "method": method, "params": params}) for n, (method, params) in enumerate(requests))
        answers = [json.loads(line) for line in self.strata(["mcp"], "\n".join(lines) + "\n").splitlines()]
        failures = [answer for answer in answers if "error" in answer or answer.get("result", {}).get("isError")]
        assert len(answers) >= len(requests) and not failures, f"a tool has failed: {failures[:1]}"

    def import_objects(self, kind: str, objects: Iterator[object]) -> None:
        self.strata(["import", "--format", kind, "-"], "".join(json.dumps(one) + "\n" for one in objects))

    def add_tasks(self) -> None:
        """Of each ten, five are done, two are ready, two wait, and one is a record of beads that is no work."""
        def issue(n: int) -> object:
            links = [{"depends_on_id": f"t-{n - 2}", "type": "blocks"}] if n % 10 in (7, 8) else []
            return {"id": f"t-{n}", "title": f"write part {n}", "status": "closed" if n % 10 < 5 else "open",
                    "issue_type": "message" if n % 10 == 9 else "task", "dependencies": links}

        self.import_objects("beads", map(issue, range(100 * self.scale)))

    def add_facts(self) -> None:
        self.import_objects("jsonl", ({"entity": f"service-{n}", "attribute": "port", "value": str(n)} for n in range(200 * self.scale)))

    def add_activity(self) -> None:
        """Each tenth operation is in doubt, and so a pending item."""
        run(self.a, GIVEN.strata, "agent", "register", "--agent", "bob")
        calls = []
        for n in range(20 * self.scale):
            agent = f"agent-{n // 40}"
            calls += [("once_begin", {"key": f"earlier-{n}", "what": "send a mail", "agent": agent}),
                      ("once_report", {"key": f"earlier-{n}", "outcome": "done" if n % 10 else "unknown", "agent": agent})]
            if n % 4 == 0:
                calls.append(("message", {"to": "bob", "text": f"part {n} is ready", "agent": agent}))
        self.call_tools(calls)

    def add_versions(self) -> None:
        for n in range(6 * self.scale):
            self.strata(["--no-flush", "append", LOG, f"- run {n} has sorted the mail"])
            if n == 0:
                self.words["begun"] = now()
        self.words["ended"] = now()

    def filled(self, text: str) -> str:
        return text.format(n=next(NUMBERS), **self.words)


def command_ms(line: str, place: Workspace) -> float:
    *before, timed = line.split("; ")
    for taking in before:
        place.words["task"] = str(json.loads(place.strata(["--json", *taking.split()]))["data"]["seq"])
    return own_cost_ms(partial(place.strata, place.filled(timed).split()))


def tool_ms(tool: str, given: dict[str, str], place: Workspace) -> float:
    return own_cost_ms(partial(place.call_tools, [(tool, {name: place.filled(value) for name, value in given.items()})]))


def hook_ms(hook: str, tool: str, place: Workspace) -> float:
    if (hook, tool) == ("post-tool", "Edit"):
        with (place.a / NOTE).open("a") as note:
            note.write(place.filled("- edit {n}\n"))

    given = {"command": "ls"} if tool == "Bash" else {"file_path": str(place.a / NOTE)}
    event = {"session_id": "survey", "cwd": str(place.a), "tool_name": tool, "tool_input": given}
    return own_cost_ms(partial(place.strata, ["hook", hook], json.dumps(event)))


@contextmanager
def dashboard(place: Workspace) -> Iterator[tuple[int, str, str]]:
    """The server's process, address and key. It prints the key only at a terminal."""
    keyboard, terminal = os.openpty()
    with subprocess.Popen([GIVEN.strata, "serve", "--port", "0", "--json"], cwd=place.a, text=True,
                          stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as server:
        try:
            assert server.stdout is not None
            link = re.fullmatch(r"(.*/).*=(\w+)", json.loads(server.stdout.readline())["data"]["url"])
            assert link, "the link has no key"
            yield server.pid, link[1], link[2]
        finally:
            server.terminate()
            os.close(keyboard)
            os.close(terminal)


def ticks(pid: int) -> int:
    """The user and system time of a process and of its ended children."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15]))


def page_ms(reads: list[str], place: Workspace) -> float:
    with dashboard(place) as (pid, address, key):
        request = urllib.request.Request(address + "api/read", json.dumps([read.split() for read in reads]).encode(),
                                         {"Authorization": f"Bearer {key}", "Content-Type": "application/json"})
        before, loads = ticks(pid), 0
        while ticks(pid) < before + TICKS_MIN:
            with urllib.request.urlopen(request) as reply:
                failures = [answer for answer in json.load(reply) if "error" in answer]
            assert not failures, f"a read has failed: {failures[0]}"
            loads += 1
        return 1000 * (ticks(pid) - before) / os.sysconf("SC_CLK_TCK") / loads


class Job(NamedTuple):
    name: str
    measure: Callable[[Workspace], float]
    turns: int = TURNS


def jobs() -> Iterator[Job]:
    for name, reads in PAGES.items():
        yield Job(f"the dashboard's {name}", partial(page_ms, reads), turns=1)
    for line in COMMANDS:
        yield Job(f"`{re.sub('[- ]?{.*?}', '', line.split('; ')[-1])}`", partial(command_ms, line))
    for tool, given in TOOLS:
        yield Job(f"the MCP tool `{tool}`", partial(tool_ms, tool, given))
    for hook, tool in HOOKS:
        yield Job(f"`hook {hook}` {tool}".strip(), partial(hook_ms, hook, tool))


class Row(NamedTuple):
    work: str
    ledger: str
    small_ms: float
    large_ms: float

    def cells(self) -> list[str]:
        return [self.work, self.ledger, f"{self.small_ms:.1f} ms", f"{self.large_ms / self.small_ms:.1f}"]


def survey(places: list[Workspace], ledger: str) -> Iterator[Row]:
    for job in jobs():
        costs = [[job.measure(place) for place in places] for _ in range(job.turns)]
        row = Row(job.name, ledger, *medians_of_turns(costs))
        print(*row.cells(), sep="\t", file=sys.stderr)
        yield row


def main() -> None:
    with fresh_home() as top:
        places = [Workspace(top / str(scale), scale) for scale in (SCALE, 10 * SCALE)]
        rows = list(survey(places, "local"))
        for place in places:
            place.begin()
        rows += survey(places, "on a remote")

    rows.sort(key=lambda row: row.small_ms / row.large_ms)
    print_table(["Work", "Ledger", "Small workspace", "Ratio at ten times the data"], (row.cells() for row in rows[:ROWS_SHOWN]))


if __name__ == "__main__":
    main()
