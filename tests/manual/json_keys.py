#!/usr/bin/env python3
"""json_keys.py - the tables of docs/reference/json.md have the keys that the commands print with --json.

    STRATA=build/strata tests/manual/json_keys.py            fails if the page is out of date
    STRATA=build/strata tests/manual/json_keys.py --write    writes the tables

The script plays a short story, in which each listed command has something to say. To list another command, add it there.
"""
import difflib
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

from guides import environment
from pages import ROOT

PAGE = ROOT / "docs/reference/json.md"
NOTICE = "<!-- Do not edit: `make manual` writes this table from the answers of the program. -->\n"


def quoted(words, between=" "):
    return between.join(f"`{word}`" for word in words)


class Story:
    def __init__(self, home):
        self.home = home
        self.directory = home
        self.environment = environment(home)
        self.keyboard, self.terminal = os.openpty()
        self.answers = {}  # the data of each listed command
        self.objects = {}  # the keys of each named object, and where it stands

    def enter(self, name):
        self.directory = self.home / name
        self.directory.mkdir()

    def shell(self, command, person=False):
        """Runs a command as the agent ann, or as a person, who has a terminal and no agent's name."""
        variables = self.environment if person else self.environment | {"STRATA_AGENT": "ann"}
        result = subprocess.run(["sh", "-ec", command], cwd=self.directory, env=variables, text=True,
                                stdin=self.terminal if person else subprocess.DEVNULL, capture_output=True, timeout=120)
        if result.returncode != 0:
            sys.exit(f"{command}\n{result.stdout}{result.stderr}exit status {result.returncode}")
        return result.stdout

    def ask(self, words, person=False):
        return json.loads(self.shell(f"strata --quiet --json {words}", person))["data"]

    def row(self, name, arguments="", person=False):
        """Lists a command. Words in capitals are only a part of the row's name."""
        words = [word for word in name.split() if not word.isupper()]
        data = self.ask(f"{shlex.join(words)} {arguments}", person)
        self.answers[name] = data
        return data

    def define(self, name, example, place, without=()):
        self.objects[name] = [key for key in example if key not in without], place

    def describe(self, data):
        if isinstance(data, list):
            return f"an array of {self.describe(data[0])}"

        contained = [name for name, (keys, _) in self.objects.items() if set(keys) <= set(data)]
        if not contained:
            return quoted(data)

        name = max(contained, key=lambda name: len(self.objects[name][0]))
        further = [key for key in data if key not in self.objects[name][0]]
        return f"**{name}** with {quoted(further)}" if further else f"**{name}**"

    def table_of_commands(self):
        """Commands with the same keys share a row."""
        rows = {}
        for name in sorted(self.answers):
            rows.setdefault(self.describe(self.answers[name]), []).append(name)

        lines = [f"| {quoted(names, ', ')} | {keys} |\n" for keys, names in rows.items()]
        return "| Command | Keys of `data` |\n|---|---|\n" + "".join(lines)

    def table_of_objects(self):
        lines = [f"| **{name}** | {place} | {quoted(keys)} |\n" for name, (keys, place) in sorted(self.objects.items())]
        return "| Object | Stands in | Keys |\n|---|---|---|\n" + "".join(lines)


def facts(story):
    story.enter("a")
    story.row("init", "--name a")
    story.define("Written", story.row("fact set", "api port 8080"), "the answer of a write; `written`",
                 without=("value", "link", "replaced"))
    story.row("fact add", "api tag x")
    story.row("fact remove", "api tag x")

    attribute = story.row("fact get", "api port")
    story.define("Attribute", attribute, "`fact get`; `facts`, `matches`")
    story.define("Item", attribute["items"][0], "`items`, `replaced`")
    story.row("fact list")
    story.row("search", "api")
    story.row("count NAME", "builds +1")
    story.row("count")

    story.define("Event", story.row("history", "api")["events"][0], "`events` of `log` and `history`",
                 without=("entity", "attribute", "value", "link", "current"))
    story.row("log")
    story.row("log --all")

    story.shell("""echo '{"entity":"db","attribute":"port","value":"5432"}' >facts.jsonl; echo '- [ ] one' >TODO.md""")
    story.row("import FACTS", "facts.jsonl")
    story.row("import TASKS", "TODO.md")
    story.row("export --output", "out.jsonl")


def agents(story):
    story.row("beat", "busy")
    story.define("Agent", story.row("agent list")["agents"][0], "`agents` of `agent list`")
    story.row("agent register")
    story.row("agent retire")
    story.row("prime")
    story.row("whoami")

    story.define("Wiring", story.ask("init --agents --dry-run")["agents"], "`agents` of `init --agents`")
    story.row("uninit")
    story.row("--version")

    story.row("notify add", "-- true", person=True)
    story.row("notify list", person=True)
    story.row("notify test", person=True)
    story.row("notify remove", "1", person=True)

    story.row("access grant", "ci --for 1d", person=True)
    story.row("access list", person=True)
    story.row("access revoke", "ci", person=True)


def health(story):
    story.row("health")
    status = story.row("status")
    story.define("Replica", status["replicas"][0], "`replicas` of `status`")
    story.define("Totals", status["tasks"], "`tasks` of `status`")
    story.define("Finding", story.row("doctor")["findings"][0], "`findings` of `doctor`")
    story.row("doctor --fold-epochs")
    story.row("format raise", person=True)
    story.row("audit")
    story.row("audit --landing")
    story.row("redact")

    (Path(status["state_dir"]) / "quarantine/1.tail").write_text("torn\n")
    story.row("quarantine list")
    for verb in ("show", "restore", "dismiss"):
        story.row(f"quarantine {verb}", "1.tail")


def ledger(story):
    token = story.row("op begin", "--key k")["token"]
    story.row("op start", f"k --token {token}")
    story.define("Operation", story.row("op renew", f"k --token {token}"), "the answers of `op`; `operation`")
    story.row("op report", f"k --token {token}")
    story.row("op show", "k")
    story.row("op list")
    story.row("op output", "k")
    story.row("op prune", "--older-than 1h")

    story.define("Budget", story.row("budget set", "ads 500 EUR")["budgets"][0], "`budgets`")
    story.shell("strata spend ads 5 --up-to --key paid -- true")
    story.define("Spend", story.row("spend settle", "paid 2"), "`spend settle`; `spends`")
    story.row("budget")
    story.row("budget show", "ads")

    story.row("reserve PATTERN", "'src/**'")
    story.define("Reservation", story.row("reserve list")[0], "`reserve list`, `reserve check`")
    story.row("reserve release", "'src/**'")
    story.row("reserve release --all")

    lock = story.row("lock acquire", "printer --ttl 1h")
    story.define("Lock", lock, "the answers of `lock`")
    story.row("lock renew", f"printer --ttl 1h --token {lock['token']}")
    story.row("lock list")
    story.row("fence", f"printer {lock['token']}")
    story.row("lock release", f"printer --token {lock['token']}")

    story.define("Command", story.row("log --ops")["commands"][0], "`commands` of `log --ops`")
    story.row("log verify")
    story.row("coordinator show")


def conflicts(story):
    story.shell("mkdir ../b; cd ../b; strata init --name b; strata merge-state ../a")
    story.shell("for entity in api db; do strata -C ../b fact set $entity port 1; strata fact set $entity port 2; done")
    story.row("merge-state", "../b")

    conflict = story.row("pending")["pending"][0]
    story.define("Pending", conflict, "`pending` of `pending`")
    story.row("pending ID", conflict["id"])
    story.row("resolve ID", f"{conflict['id']} --take 1")
    story.row("resolve --all", "--take latest")
    story.shell("echo old >both.md; strata track both.md; strata -C ../b merge-state .; strata -C ../b track both.md")
    story.shell("echo here >both.md; echo there >../b/both.md; strata -C ../b status; strata merge-state ../b")
    story.row("resolve --file", "both.md --take latest")

    # Ann has read 1. Bob sets 2, which she has not seen when she sets 3.
    story.shell("strata fact set x y 1; strata fact set x y 2 --agent bob; strata fact set x y 3")
    story.row("resolve --seen", story.ask("pending --unseen")["pending"][0]["id"])
    story.row("fact unset ENTITY ATTRIBUTE", "api port")
    story.shell("strata fact set x z 1")
    story.row("fact unset ENTITY", "x")

    story.shell("""for side in base ours theirs; do echo '{"id":1}' >../$side.jsonl; done""")
    story.row("merge-driver", "../base.jsonl ../ours.jsonl ../theirs.jsonl 2>&1")


def tasks(story):
    story.enter("c")
    story.shell("git init -q; strata init --name c")
    story.row("add", "'write tests'")
    story.shell("strata add 'run them'; strata add 'fix them'")
    story.row("dep add", "2 1")
    story.define("Task", story.row("ready")[0], "the answers about tasks; `tasks` of `board` and `chain`")
    story.row("list")
    story.row("blocked")
    story.row("board")
    story.row("chain", "2")

    story.row("update", "1 --priority 1")
    story.row("comment N TEXT", "1 soon")
    story.row("comment N", "1")
    story.row("next")
    story.row("agent await", "ann")
    story.row("show", "1")
    story.row("done", "1")
    story.row("claim", "2")
    story.row("fail", "2 --reason red")
    story.row("reopen", "2")
    story.row("assign", "2 bob")
    story.row("cancel", "3")
    story.row("free", "bob")
    story.row("report")

    question = story.row("send", "bob 'which port?' --question --create")
    story.row("inbox", "--agent bob")
    story.row("reply", f"{question['seq']} 8080 --agent bob")
    story.define("Pause", story.row("pause")["pauses"][0], "`pauses`")
    story.row("resume")
    story.row("rules", "--attempts 2", person=True)
    story.row("landing list")


def files(story):
    story.row("view add", "facts")
    story.row("view list")
    story.row("view render")
    story.row("view remove", "facts")

    story.shell("echo text >doc.md")
    story.row("track", "doc.md")
    story.row("append", "doc.md more")
    story.row("blame", "doc.md")
    story.row("log --patch", "doc.md")
    story.row("diff --since", "1h")
    story.row("revert", "doc.md --to 2100-01-01")
    story.row("untrack", "doc.md")

    story.shell("mkdir notes; seq 30 >notes/long.md; strata track notes/; : >notes/long.md")
    story.row("revert DIR/", "notes/ --to 2100-01-01")
    story.row("revert --since", "1h --dry-run")
    deletion = next(case for case in story.ask("pending")["cases"] if case["kind"] == "deletion")
    story.row("resolve --restore", deletion["id"])
    story.shell("strata untrack notes/")


def storage(story):
    story.shell("git init -q --bare ../hub")
    story.row("share --dry-run", f"{story.home}/hub")
    story.define("Remote", story.row("sync", f"{story.home}/hub --yes")["remotes"][0], "`remotes` of `sync`")

    story.row("archive", "--older-than 0")
    story.row("archive auto", "--off")
    story.define("Archive", story.row("archive list")["parts"][0], "`parts` of `archive list`")
    story.row("backup", "../backup")
    story.row("restore", "../backup --replace")
    story.row("restored", "--reason snapshot", person=True)


def with_table(page, name, table):
    place = re.compile(rf"(?<=<!-- {name} -->\n).*(?=<!-- /{name} -->)", re.S)
    assert place.search(page), f"{PAGE} has no place for the table of {name}"
    return place.sub(lambda _: f"{NOTICE}\n{table}\n", page)


def main():
    with tempfile.TemporaryDirectory() as directory:
        story = Story(Path(directory).resolve())
        for chapter in (facts, agents, health, ledger, conflicts, tasks, files, storage):
            chapter(story)

    old = PAGE.read_text(encoding="utf-8")
    new = with_table(old, "commands", story.table_of_commands())
    new = with_table(new, "objects", story.table_of_objects())

    if "--write" in sys.argv:
        PAGE.write_text(new, encoding="utf-8")
    elif new != old:
        print("".join(difflib.unified_diff(old.splitlines(True), new.splitlines(True), n=0)))
        sys.exit("docs/reference/json.md is out of date: if the new keys (+) are right, run: make manual")


if __name__ == "__main__":
    main()
