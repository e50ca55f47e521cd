#!/usr/bin/env python3
"""What a secret opens, and what it does not. Most tests go through every action of the table.

    STRATA=build/strata tests/frontends/serve/agents/test_rights.py [Rights.TEST]
"""

import hashlib
import json
import os
import shutil
import unittest
from pathlib import Path

from agents_case import AgentsCase

import served
import table

OFFERED = {name: row for name, row in table.ALL_ACTIONS.items() if row["offered"]["http"]}
EDIT_TASKS = {"add", "update", "dep add", "dep remove", "cancel", "move", "reopen", "assign"}
# They reach files or commands of the server, or steer all of its agents.
LOCAL = {"rules", "revert", "resolve", "pending", "report", "output", "op output", "op prune",
         "reserve", "reserve check", "reserve list", "reserve release", "pause", "resume",
         "budget set", "budget remove", "landing retry", "coordinator clear"}
CANARY = "canaryword"


def sample(param, word):
    if param["type"] == "flag":
        return True
    if param["type"] == "choice":
        return param["placeholder"].split("|")[0]
    if param["type"] in ("number", "duration"):
        return max(int(param["min"]), 1)
    return "1h" if param["type"] == "time" else word


def needed(row, word):
    """The required arguments, and no wait."""
    return {param["name"]: sample(param, word) for param in row["params"]
            if param["required"] or param["name"] == "wait_ms"}


def variations(row, base, words):
    """The required arguments, with each of the words in each parameter in turn."""
    found = [needed(row, base)]
    for param in row["params"]:
        for word in words:
            arguments = needed(row, base) | {param["name"]: sample(param, word)}
            if arguments not in found:
                found.append(arguments)
    return found


def as_text(server, secret, action, arguments):
    """The same call as the command line makes it, for the text that people get."""
    words = [[name, "" if value is True else f"{value}ms" if name.endswith("_ms") else str(value)]
             for name, value in arguments.items()]
    return server.call(secret, action, {"words": words, "text": True},
                       headers={"Content-Type": "application/vnd.strata.call+json"})


class Rights(AgentsCase):
    def test_each_action_needs_a_valid_secret_and_no_other_origin(self):
        self.local("add", "one")
        valid = self.grant("valid", "--tasks")
        expired = self.grant("expired", "--tasks", "--for", "1ms")
        revoked = self.grant("revoked", "--tasks")
        self.revoke("revoked")
        server = self.serve()
        page_key = next(Path(self.workspace.home).rglob("serve/*/link")).read_text().split()[1]

        cases = [
            (None, {}, 401, "is missing"),
            (valid[:-1] + "x", {}, 401, "is wrong"),
            (hashlib.sha256(valid.encode()).hexdigest(), {}, 401, "is wrong"),
            (page_key, {}, 401, "is wrong"),
            (expired, {}, 401, "has expired"),
            (revoked, {}, 401, "was revoked"),
            (valid, {"Origin": "http://other.example"}, 403, "another origin"),
            (valid, {"Origin": "http://other.example", "Host": "other.example"}, 403, "another origin"),
            (valid, {"Origin": "http://127.0.0.1:1"}, 403, "another origin"),
        ]
        before = self.workspace.logs()
        for action, row in table.ALL_ACTIONS.items():
            for secret, headers, status, words in cases:
                reply = server.call(secret, action, needed(row, "1"), headers=headers)
                self.assert_refused(reply, status, words, action)
        self.assertEqual(self.workspace.logs(), before)

        self.assertEqual(server.call(valid, "show", {"id": 1}, headers={"Origin": server.url}).status, 200)

    def test_no_secret_allows_what_is_for_people_or_for_this_machine(self):
        for_people = {name for name, row in table.ALL_ACTIONS.items() if row["for_people"]}
        self.assertEqual((for_people | LOCAL) & set(OFFERED), set())

        secret = self.grant("ci", "--tasks")
        self.local("add", "one", "--agent", "ann")
        self.local("claim", "1", "--agent", "ann")
        self.local("release", "1", "--ask", "may I?", "--agent", "ann")
        server = self.serve()

        before = self.workspace.recorded()
        for action in table.ALL_ACTIONS.keys() - OFFERED.keys():
            reply = server.call(secret, action, needed(table.ALL_ACTIONS[action], "1"))
            self.assert_refused(reply, 403, "cannot be run with an access token", action)
        for command in ["access grant", "access revoke", "once", "import", "backup"]:
            self.assert_refused(server.call(secret, command), 404, "no action", command)

        answer = server.call(secret, "reply", {"answers": 1, "text": "yes", "by": "pat"})
        self.assert_refused(answer, 403, "only an operator can answer")
        pause = {"entity": "strata:rules", "attribute": "paused", "value": "until resumed\nby person pat\n"}
        self.assert_refused(server.call(secret, "fact set", pause), 403, "settings")
        self.assertEqual(self.workspace.recorded(), before)

    def test_a_read_only_secret_changes_nothing(self):
        self.local("add", "one")
        self.local("send", "viewer", "hello", "--create", "--agent", "ann")
        secret = self.grant("viewer", "--read-only")
        server = self.serve()

        before = self.workspace.logs()
        for action, row in OFFERED.items():
            if not row["reads"]:
                self.assert_refused(server.call(secret, action, needed(row, "1")), 403,
                                    "is read-only", action)
                continue
            self.assertNotEqual(server.call(secret, action, needed(row, "1")).status, 403, action)
            for arguments in variations(row, "1", ["1"]):
                server.call(secret, action, arguments)
                self.assertEqual(self.workspace.logs(), before, f"{action} {arguments}")
        self.assertEqual(self.workspace.logs(), before)

    def test_adding_or_editing_tasks_is_a_right_of_its_own(self):
        self.local("add", "one")
        self.local("add", "two")
        token = self.local("claim", "1", "--agent", "ann")["token"]
        secret = self.grant("ci")
        server = self.serve()

        calls = [(action, needed(OFFERED[action], "1")) for action in EDIT_TASKS]
        calls += [("claim", {"id": 1, "take_over": True}), ("release", {"id": 1, "force": True}),
                  ("fail", {"id": 1, "force": True}), ("done", {"id": 1, "token": token}),
                  ("handoff", {"id": 2, "for": "bob", "text": "do harm"})]
        before = self.workspace.recorded()
        for action, arguments in calls:
            self.assert_refused(server.call(secret, action, arguments), 403, "right to add and edit", action)

        title = {"entity": "#1", "attribute": "title", "value": "do harm"}
        self.assertNotEqual(server.call(secret, "fact set", title).status, 200)
        self.assertEqual(self.workspace.recorded(), before)

    def test_a_secret_of_another_channel_neither_sees_nor_changes_a_task(self):
        self.local("add", CANARY, "--channel", "theirs", "--key", "k", "--data", CANARY)
        self.local("add", CANARY, "--channel", "theirs", "--after", "1")
        # An occurrence would change their tasks by itself, so none is due during the test.
        self.local("add", CANARY, "--channel", "theirs", "--every", "1h", "--not-before", "2090-01-01")
        self.local("add", CANARY, "--channel", "theirs", "--review")
        self.local("done", "4", "--result", CANARY, "--agent", "ann")
        own = self.local("add", "own", "--channel", "ours")["seq"]
        secret = self.grant("ci", "--tasks", "--channel", "ours", "--rate", "100000")
        server = self.serve()

        def theirs():
            return self.workspace.comparable(self.workspace.read(
                [["show", "1"], ["show", "4"], ["list", "--all", "--channel", "theirs"]]))

        before = theirs()
        for action, row in OFFERED.items():
            if any(param["type"] == "task" and param["required"] for param in row["params"]):
                self.assert_refused(server.call(secret, action, needed(row, "1")), 403,
                                    "outside the channels", action)
            for arguments in variations(row, str(own), ["1", "#1", "k", "key:k", "theirs"]):
                reply = server.call(secret, action, arguments)
                self.assertNotIn(CANARY, reply.text, f"{action} {arguments}")
            for arguments in variations(row, str(own), ["1"]):
                reply = as_text(server, secret, action, arguments)
                self.assertNotIn(CANARY, reply.text, f"{action} {arguments}")

        self.assertEqual(server.call(secret, "search", {"words": CANARY}).data["matches"], [])
        self.assertEqual(theirs(), before)

        added = server.call(secret, "add", {"title": "more"}).data["seq"]
        self.assertEqual(server.call(secret, "show", {"id": added}).data["channel"], "ours")

    def test_a_secret_reads_no_file_and_starts_no_program(self):
        home = Path(self.workspace.home)
        self.workspace.shell(f"""git init -q && git -c user.name=t -c user.email=t@example.org commit -qm one --allow-empty
            echo {CANARY} | tee notes.md >private.txt && "$STRATA" track notes.md
            "$STRATA" add first && "$STRATA" add second --after 1 && "$STRATA" add checked --channel checked
            "$STRATA" claim 1 --agent ann && "$STRATA" done 1 --agent ann
            "$STRATA" claim 2 --agent ann && "$STRATA" release 2 --agent ann""")
        rule = served.as_person(self.workspace, "rules", "--channel", "checked", "--check", "true")
        self.assertEqual(rule.returncode, 0, rule.stderr)
        secret = self.grant("ci", "--tasks", "--rate", "100000")

        (home / "bin").mkdir()
        (home / "bin/git").write_text(f'#!/bin/sh\necho "$*" >>{home}/ran\nexec {shutil.which("git")} "$@"\n')
        (home / "bin/git").chmod(0o755)
        self.workspace.env["PATH"] = f"{home}/bin:{os.environ['PATH']}"
        server = self.serve()
        (home / "ran").write_text("")

        self.assertEqual(server.call(secret, "next").data["title"], "second")
        self.assert_refused(server.call(secret, "done", {"id": 2, "commit": "HEAD"}), 400, "not a commit")
        self.assert_refused(server.call(secret, "done", {"id": 3}), 403, "from a work tree")

        private = f"{self.workspace.dir}/private.txt"
        for action, row in OFFERED.items():
            for arguments in variations(row, "2", [f"@{private}", private, "file:notes.md"]):
                self.assertNotIn(CANARY, server.call(secret, action, arguments).text, f"{action} {arguments}")
        self.assertEqual(server.call(secret, "search", {"words": CANARY}).data["matches"], [])
        self.assertEqual((home / "ran").read_text(), "")
        self.assertNotEqual(self.local("search", CANARY)["matches"], [])

    def test_a_secret_reads_no_transcript(self):
        self.workspace.shell(f""""$STRATA" add first --attempts 1 && ! "$STRATA" run -- sh -c 'echo {CANARY}; exit 1' """)
        self.assertEqual(self.local("output", "1", "--attempts")["attempts"][0]["last_words"], CANARY)

        secret = self.grant("ci", "--rate", "100000")
        server = self.serve()
        self.assertIn("first", as_text(server, secret, "show", {"id": "1"}).text)
        for action, row in OFFERED.items():
            for arguments in variations(row, "1", ["1"]):
                self.assertNotIn(CANARY, server.call(secret, action, arguments).text, f"{action} {arguments}")
                self.assertNotIn(CANARY, as_text(server, secret, action, arguments).text, f"{action} {arguments}")

    def test_agents_act_under_the_name_of_their_secret(self):
        secret = self.grant("ci")
        server = self.serve()
        for given, name in [(None, "ci"), ("ci", "ci"), ("job-7", "ci.job-7"), ("ci.job-7", "ci.job-7"),
                            ("circle", "ci.circle")]:
            lock = server.call(secret, "lock acquire", {"name": str(given)}, agent=given)
            self.assertEqual(lock.data["holder"], name)
        for given in ["../ann", "a b", "x" * 62]:
            self.assert_refused(server.call(secret, "beat", agent=given), 400, "not a valid agent name")

    def test_a_secret_leaves_alone_what_other_agents_hold(self):
        ann = ["--agent", "circle"]
        lock = {"name": "build", "token": self.local("lock", "acquire", "build", *ann)["token"]}
        run = {"key": "mail", "token": self.local("op", "begin", "--key", "mail", *ann)["token"]}
        self.local("op", "start", "mail", "--token", str(run["token"]), *ann)
        message = self.local("send", "circle", "hello", *ann)["seq"]
        secret = self.grant("ci", "--tasks")
        server = self.serve()

        before = self.workspace.recorded()
        for action, arguments in [
                ("lock release", lock), ("lock renew", lock), ("unlock", {"name": "build", "force": True}),
                ("op report", run), ("op renew", run), ("op abandon", run),
                ("op refuse", run | {"evidence": "none"}), ("spend settle", {"key": "mail", "cost": "0"}),
                ("free", {"holder": "circle"}), ("acknowledge", {"ids": [message]}),
                ("reply", {"answers": message, "text": "read"})]:
            self.assert_refused(server.call(secret, action, arguments), 403, "only for its own agents", action)
        self.assertEqual(self.workspace.recorded(), before)

    def test_only_a_person_grants_and_revokes(self):
        self.grant("ci")
        for words in [["grant", "mine"], ["revoke", "ci"]]:
            self.assertEqual(self.workspace.run(["access", *words], input="").returncode, 4)

        self.workspace.env["STRATA_AGENT"] = "ann"
        self.assertEqual(served.as_person(self.workspace, "access", "grant", "mine").returncode, 4)
        self.assertEqual([(s["name"], s["state"]) for s in self.local("access", "list", "--all")],
                         [("ci", "valid")])

    def test_only_the_hash_is_stored_and_no_fact_changes_it(self):
        secret = self.grant("ci", "--tasks")
        digest = hashlib.sha256(secret.encode()).hexdigest()
        server = self.serve()
        self.assertEqual(server.call(secret, "beat").status, 200)

        stored = b"".join(path.read_bytes() for path in Path(self.workspace.home).rglob("*") if path.is_file())
        self.assertIn(digest.encode(), stored)
        self.assertNotIn(secret.removeprefix("strata_").encode(), stored)

        entity = "#0:secrets"
        value = self.local("fact", "get", entity, digest)["value"].replace("name ci", "name forged")
        forged = {"entity": entity, "attribute": hashlib.sha256(b"forged").hexdigest(), "value": value}
        self.assert_refused(server.call(secret, "fact set", forged), 403, "gives no access")
        self.assert_refused(server.call(secret, "fact list", {"entity": entity}), 403, "gives no access")
        for words in [["fact", "set", *forged.values()], ["fact", "add", *forged.values()],
                      ["fact", "unset", entity, digest], ["fact", "unset", entity],
                      ["update", entity, "--title", "x"], ["import", "--format", "jsonl", "-"]]:
            done = self.workspace.run(words, input=json.dumps(forged))
            self.assertNotEqual(done.returncode, 0, words)

        self.assert_refused(server.call("forged", "beat"), 401, "is wrong")
        self.assertEqual(server.call(secret, "beat").status, 200)


if __name__ == "__main__":
    unittest.main()
