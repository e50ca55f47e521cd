#!/usr/bin/env python3
"""Each front end treats each of Strata's own entities as the table in docs/internals/format.md says.

tests/engine/core/test_own_entities.c checks that this table shows the rows of src/engine/core/own_entities.c.

    STRATA=build/strata tests/frontends/serve/agents/test_own_entities.py [OwnEntities.TEST]
"""

import json
import re
import unittest
from collections import namedtuple
from pathlib import Path

from agents_case import AgentsCase

import served

Row = namedtuple("Row", "entity write imported exported views search redact")
MANUAL = Path(__file__).resolve().parents[4] / "docs/internals/format.md"
DENIED = "denied"
CANARY = "canaryword"


def rows():
    section = MANUAL.read_text().split("### Strata's own entities")[1].split("\n#")[0]
    for line in re.findall(r"^\| `.*", section, re.MULTILINE):
        cells = [cell.strip(" `") for cell in line.split("|")[1:8]]
        yield Row(cells[0].replace("*", "of-a-later-version"), *cells[1:])


# A user's fact shows that each refusal below is due to the entity.
ROWS = [*rows(), Row("api", "anyone", "yes", "yes", "yes", "yes", "values")]


def is_open_to_agents(row):
    return row.write in ("local", "anyone")


class OwnEntities(AgentsCase):
    def as_person(self, *words):
        done = served.as_person(self.workspace, *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def error_code(self, *words):
        done = self.workspace.run(["--json", "--no-flush", *words])
        return json.loads(done.stderr)["error"]["code"] if done.returncode != 0 else None

    def tool(self, name, **arguments):
        hello = {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "test", "version": "1"}}
        messages = [{"id": 1, "method": "initialize", "params": hello},
                    {"method": "notifications/initialized"},
                    {"id": 2, "method": "tools/call", "params": {"name": name, "arguments": arguments}}]
        lines = "".join(json.dumps({"jsonrpc": "2.0", **message}) + "\n" for message in messages)
        done = self.workspace.run(["mcp", "--agent", "ada"], input=lines)
        answers = [json.loads(line) for line in done.stdout.splitlines()]
        return next(answer["result"] for answer in answers if answer.get("id") == 2)

    def assert_writes(self, write, allowed):
        """`write` returns whether it was refused."""
        for row in ROWS:
            with self.subTest(row.entity):
                before = self.workspace.log_lines("log")
                is_refused = write(row.entity)
                written = any(CANARY in line for line in self.workspace.log_lines("log")[len(before):])
                self.assertEqual((is_refused, written), (not allowed(row), allowed(row)))

    def fill(self):
        """Gives each entity a value with the canary. Those that no fact can reach get it from their commands."""
        for row in ROWS:
            if row.write != "its command":
                self.as_person("fact", "set", row.entity, "probe", CANARY)

        self.workspace.shell("git init -q -b main")
        self.as_person("rules", "--channel", CANARY, "--check", "true")
        self.as_person("rules", "--once-tool", CANARY)
        self.grant(CANARY)

    def assert_shown(self, shows, column):
        for row in ROWS:
            with self.subTest(row.entity):
                self.assertEqual(shows(row.entity), getattr(row, column) == "yes")

    def test_the_manual_has_a_table(self):
        self.assertGreater(len(ROWS), 14)

    def test_the_command_line_writes(self):
        self.assert_writes(lambda entity: self.error_code("fact", "set", entity, "probe", CANARY) == DENIED,
                           is_open_to_agents)

    def test_a_person_writes(self):
        def write(entity):
            return served.as_person(self.workspace, "fact", "set", entity, "probe", CANARY).returncode != 0

        self.assert_writes(write, lambda row: row.write != "its command")

    def test_mcp_writes(self):
        def write(entity):
            return self.tool("fact_set", entity=entity, attribute="probe", value=CANARY).get("isError", False)

        self.assert_writes(write, is_open_to_agents)

    def test_a_secret_writes(self):
        secret = self.grant("robot")
        server = self.serve()

        def write(entity):
            fact = {"entity": entity, "attribute": "probe", "value": CANARY}
            return server.call(secret, "fact set", fact).status == 403

        self.assert_writes(write, lambda row: row.write == "anyone")

    def test_a_secret_changes_none_of_our_counters(self):
        secret = self.grant("robot")
        server = self.serve()
        own = "strata:cost:USD"
        self.local("count", own, "+5")

        self.assert_refused(server.call(secret, "count", {"name": own, "change": "-5"}), 403, "cannot be written with an access token")
        self.assertEqual(server.call(secret, "count", {"name": own}).status, 200)
        self.assertEqual(server.call(secret, "count", {"name": "builds", "change": "+1"}).status, 200)

    def file_with(self, entity):
        path = Path(self.workspace.home, "facts.jsonl")
        path.write_text(json.dumps({"entity": entity, "attribute": "probe", "value": CANARY}) + "\n")
        return str(path)

    def test_import(self):
        def write(entity):
            done = self.workspace.run(["--no-flush", "import", self.file_with(entity)])
            return done.returncode != 0 or "left out" in done.stderr

        self.assert_writes(write, lambda row: row.imported == "yes" and is_open_to_agents(row))

    def test_a_person_imports(self):
        def write(entity):
            done = served.as_person(self.workspace, "import", self.file_with(entity))
            return done.returncode != 0 or "left out" in done.stderr

        self.assert_writes(write, lambda row: row.imported == "yes")

    def test_a_secret_takes_none_of_our_locks(self):
        secret = self.grant("robot")
        server = self.serve()
        for name in ["land:main", "land:check", "strata:review:1", "strata:of-a-later-version"]:
            self.assert_refused(server.call(secret, "lock acquire", {"name": name}), 403, "own locks", name)
        self.assertNotIn("robot", json.dumps(self.local("lock", "list")))

        for name in ["landing", "my land:main", "strata"]:
            self.assertEqual(server.call(secret, "lock acquire", {"name": name}).status, 200, name)

    def test_export(self):
        self.fill()
        self.assert_shown(lambda entity: CANARY in self.workspace.run(["export", "--entity", entity]).stdout,
                          "exported")

    def test_views(self):
        self.fill()
        self.local("view", "add", "facts")
        text = Path(self.workspace.dir, "FACTS.md").read_text()
        self.assert_shown(lambda entity: entity in text, "views")

    def test_an_agents_search(self):
        self.fill()
        found = json.dumps(self.local("search", CANARY, "--agent", "ada", "--limit", "0"))
        without_text = ["strata:archive", "strata:public"]  # so they cannot get the canary
        self.assertEqual([row.entity for row in ROWS if f'"{row.entity}"' not in found], without_text)

        # Only the text leaves out what is not for agents.
        text = self.workspace.run(["search", CANARY, "--agent", "ada", "--limit", "0"]).stdout
        self.assert_shown(lambda entity: entity in text, "search")

    def test_redaction(self):
        leak = "leaked-0123456789"
        writable = [row for row in ROWS if row.write != "its command"]
        for row in writable:
            self.as_person("fact", "set", row.entity, "probe", leak)

        self.as_person("redact", leak, "--yes")

        for row in writable:
            with self.subTest(row.entity):
                value = self.as_person("fact", "get", row.entity, "probe")
                self.assertEqual(leak in value, row.redact == "nothing")


if __name__ == "__main__":
    unittest.main()
