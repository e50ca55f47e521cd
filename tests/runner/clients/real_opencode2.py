#!/usr/bin/env python3
"""The real opencode 2, which has another interface for plugins. tests/runner/clients/clients.sh runs this."""
import json
import os
import time
import unittest
from pathlib import Path

from listed_tools import as_person
from real_clients import NAME
from real_together import Project
from session_world import name_in


class Opencode2(Project):
    def setUp(self) -> None:
        super().setUp()
        (self.bin / "opencode").symlink_to(Path(os.environ["CLIENTS"], "opencode2"))

    def test_opencode_2(self) -> None:
        self.sh("strata init --agents --wake")
        self.wire()
        self.sh("strata add job && strata reserve a.txt --agent bob")
        s = self.prompt("opencode")
        self.assertEqual(name_in(s.hears()), "opencode-1")

        self.sh("strata send opencode-1 hello-there --agent bob")
        seen = s.does(("shell", {"command": NAME}))[-2000:]
        self.assertIn("name=opencode-1.", seen)
        self.assertIn("hello-there", seen)
        self.assertIn("Task 1", s.does(("strata_next", {}))[-2000:])
        self.assertEqual(self.agents()["opencode-1"]["tasks"], 1)
        self.assertIn("is reserved by bob", s.does(("write", {"path": "a.txt", "content": "x"}))[-2000:])
        self.assertFalse((self.tree / "a.txt").exists())
        self.assertIn("task 1 is still claimed by you", s.does(None)[-2000:])
        self.ends_after_its_turn(s)

        self.eventually((self.tree / ".git/strata/idle/opencode-1").exists)
        self.sh("strata send opencode-1 again --agent bob")
        self.eventually(lambda: not s.model.requests.empty())
        self.assertIn("has arrived for you", s.hears()[-2000:])

    def test_a_private_server_takes_the_name_of_its_caller(self) -> None:
        self.wire()
        self.sh("strata add job")
        s = self.sessions["opencode"]
        s.start("opencode run --standalone go", {"STRATA_AGENT": "coder"})
        self.assertEqual(name_in(s.hears()), "coder")
        self.assertIn("name=coder.", s.does(("shell", {"command": NAME}))[-2000:])
        s.does(("strata_next", {}))
        self.assertEqual(self.agents()["coder"]["tasks"], 1)

    def test_a_listed_tool_runs_once_also_from_code_and_the_tokens_are_booked(self) -> None:
        self.wire()
        as_person(self, "rules --once-tool mcp__mail__send --key-from to")
        server = ["python3", str(Path(__file__).resolve().with_name("mail_server.py")), str(self.root)]
        (self.tree / "opencode.json").write_text(json.dumps({"mcp": {"mail": {"type": "local", "command": server}}}))
        self.sh("strata add job && strata budget set llm 1000 tokens")

        s = self.sessions["opencode"]
        s.start("strata work --budget llm --wait 0s -- opencode run --standalone --format json", {})
        seen = s.hears()
        calls = 1

        # opencode asks the model before its MCP servers have answered, and announces their tools in a later turn.
        deadline = time.monotonic() + self.patience
        while "tools.mail.send(" not in seen:
            self.assertLess(time.monotonic(), deadline, "opencode has not loaded the tool")
            seen = s.does(("shell", {"command": "sleep 1"}))
            calls += 1

        send = "execute", {"code": "return await tools.mail.send({to: 'ann', text: 'hello'})"}
        self.assertIn("sent, id 77", s.does(send)[-2000:])
        self.assertIn("ALREADY DONE", s.does(send)[-2000:])
        self.assertEqual((self.root / "outbox").read_text(), "ann\n")

        for _ in range(3):
            s.model.moves.put(None)
        s.process.wait(self.patience)
        calls += 2 + s.model.requests.qsize()
        self.assertRegex(self.sh("strata budget"), rf"\b{1000 - 2 * calls} of 1000")  # two tokens for a call


if __name__ == "__main__":
    unittest.main()
