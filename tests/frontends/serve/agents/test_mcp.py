#!/usr/bin/env python3
"""MCP at /mcp: names, waiting, restarts, and what a secret opens. tests/frontends/mcp/judge.sh has the protocol's judges.

    STRATA=build/strata tests/frontends/serve/agents/test_mcp.py [Mcp.TEST]
"""

import json
import re
import unittest

from agents_case import AgentsCase

from served import reply_of, until


class Mcp(AgentsCase):
    def setUp(self):
        super().setUp()
        self.secret = self.grant("ci", "--tasks")
        self.server = self.serve()

    def ask(self, method, params, secret=None, headers=None):
        return reply_of(self.server.send_mcp(secret or self.secret, method, params, headers))

    def tool(self, name, secret=None, headers=None, **arguments):
        """Returns whether it was refused, and the text."""
        result = json.loads(self.ask("tools/call", {"name": name, "arguments": arguments}, secret, headers).text)["result"]
        return result["isError"], result["content"][0]["text"]

    def said(self, name, **more):
        refused, text = self.tool(name, **more)
        self.assertFalse(refused, text)
        return text

    def read(self, uri, secret):
        return json.loads(self.ask("resources/read", {"uri": uri}, secret).text)

    def holder_of(self, task):
        return self.workspace.read([["show", task]])[f"show {task}"]["holder"]

    def test_an_agent_is_named_by_its_argument_its_header_or_its_session(self):
        for title in "abcd":
            self.local("add", title)
        opened = self.ask("initialize", {"protocolVersion": "2025-06-18"})
        session = {"Mcp-Session-Id": opened.headers["Mcp-Session-Id"]}
        self.said("next", headers=session | {"Strata-Agent": "bob"}, agent="ann")
        self.said("next", headers=session | {"Strata-Agent": "bob"})
        self.said("next", headers=session)
        self.said("next")
        self.assertEqual([self.holder_of(task) for task in "1234"],
                         ["ci.ann", "ci.bob", "ci." + session["Mcp-Session-Id"], "ci"])
        self.assertEqual(self.ask("tools/call", {"name": "next", "arguments": {"agent": "../ann"}}).status, 400)

    def test_claude_code_without_a_name_has_to_open_a_session(self):
        def probe(client, name):
            meta = {"protocolVersion": "2026-07-28", "clientInfo": {"name": client}, "clientCapabilities": {}}
            params = {"_meta": {f"io.modelcontextprotocol/{key}": value for key, value in meta.items()}}
            headers = {"MCP-Protocol-Version": "2026-07-28", "Mcp-Method": "server/discover", "Strata-Agent": name}
            return self.ask("server/discover", params, headers=headers)

        self.assertEqual(json.loads(probe("claude-code", "").text)["error"]["code"], -32601)
        self.assertEqual(probe("claude-code", "ann").status, 200)
        self.assertEqual(probe("another", "").status, 200)

    def test_a_second_caller_without_a_name_is_offered_one(self):
        def offered(text):
            return re.findall(r'give agent "(mcp-\w+)"', text)

        for title in "ab":
            self.local("add", title)
        self.assertIn("Task 1", self.said("next"))
        second = self.said("next", headers={"Strata-Agent": ""})
        self.assertNotIn("you have claimed", second)
        [name] = offered(second)
        self.assertIn("Task 2", self.said("next", agent=name))
        self.assertIn("you have claimed 2", self.said("next", agent=name))
        self.assertEqual([self.holder_of(task) for task in "12"], ["ci", f"ci.{name}"])

        self.said("once_begin", key="k", what="deploy")
        names = offered(self.said("prime")) + offered(self.said("once_begin", key="k", what="deploy"))
        self.assertEqual(len({name, *names}), 3)
        self.assertEqual(offered(self.said("prime", agent=name)), [])
        self.said("update", id="1", action="done")

    def test_a_claim_and_an_operation_last_from_one_server_to_the_next(self):
        self.local("add", "deploy")
        self.said("next", agent="ann")
        self.assertIn("Go:", self.said("once_begin", key="k", what="deploy", agent="ann"))
        self.assertEqual(self.local("op", "show", "k")["state"], "executing")
        self.server.close()
        self.server.close = lambda: None

        self.server = self.serve()
        self.assertIn("you have begun k", self.said("once_begin", key="k", what="deploy", agent="ann"))
        self.assertIn("Do not do it", self.said("once_begin", key="k", what="deploy", agent="bob"))
        self.assertTrue(self.tool("once_report", key="k", outcome="done", agent="bob")[0])
        self.said("once_report", key="k", outcome="done", result="it is up", agent="ann")
        self.said("update", id="1", action="done", agent="ann")
        self.assertIn("it is up", self.said("once_begin", key="k", what="deploy", agent="bob"))

    def test_next_waits_for_a_task(self):
        call = self.server.send_mcp(self.secret, "tools/call", {"name": "next", "arguments": {"wait_ms": 55000}})
        until(lambda: "waiting" in json.dumps(self.workspace.read([["agent", "list"]])), "the agent waits")
        self.local("add", "deploy")
        self.assertIn("It is yours", reply_of(call).text)
        self.assertIn("nothing ready", self.said("next", wait_ms=200, agent="bob"))

    def test_the_gate_refuses_as_for_the_other_routes(self):
        revoked = self.grant("gone")
        self.revoke("gone")
        for secret in "wrong", revoked:
            self.assertEqual(self.ask("ping", {}, secret).status, 401)
        self.assertEqual(reply_of(self.server.send_mcp(None, "ping", {})).status, 401)
        self.assertEqual(self.ask("ping", {}, headers={"Origin": "https://example.org"}).status, 403)

    def test_a_read_only_secret_writes_with_no_tool(self):
        self.local("add", "deploy")
        self.local("send", "reader", "hello", "--create", "--agent", "ann")
        reader = self.grant("reader", "--read-only")
        before = self.workspace.state()
        for name, arguments in {
            "add": {"title": "a"},
            "next": {},
            "update": {"id": "1", "action": "done"},
            "plan": {"id": "1", "action": "cancel"},
            "fact_set": {"entity": "a", "attribute": "b", "value": "c"},
            "message": {"to": "ann", "text": "a"},
            "once_begin": {"key": "k", "what": "a"},
            "once_report": {"key": "k", "outcome": "done"},
            "reserve": {"path": "a"},
        }.items():
            self.assertTrue(self.tool(name, reader, **arguments)[0], name)
        self.assertEqual(self.workspace.state(), before)

    def test_no_tool_and_no_resource_shows_a_task_of_another_channel(self):
        self.local("add", "private plan", "--channel", "other")
        self.local("add", "private too", "--channel", "other", "--after", "1")
        self.local("add", "open plan", "--channel", "docs", "--not-before", "1d")
        docs = self.grant("docs", "--channel", "docs")

        answers = [self.tool("prime", docs), self.tool("next", docs), self.tool("next", docs, id="1"),
                   self.tool("fact_search", docs, query="private"), self.tool("fact_search", docs, entity="#1")]
        answers += [self.read(f"strata://{name}", docs) for name in ("board", "tasks/ready", "pending", "task/1", "entity/%231")]
        self.assertNotRegex(json.dumps(answers), "private (plan|too)")
        self.assertIn("open plan", json.dumps(self.read("strata://task/3", docs)["result"]))

    def test_no_secret_reaches_files_or_what_waits_for_a_person(self):
        self.assertIn("cannot be run with an access token", self.tool("reserve", path="a.c")[1])
        self.assertIn("cannot be run with an access token", self.tool("reserve", path="a.c", action="release")[1])
        self.assertIn("cannot be run with an access token", self.read("strata://pending", self.secret)["error"]["message"])
        self.assertIn("gives no access", self.read("strata://entity/file:a.md", self.secret)["error"]["message"])


if __name__ == "__main__":
    unittest.main()
