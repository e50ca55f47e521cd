#!/usr/bin/env python3
"""`strata plan` with the real clients, against a mock model. tests/runner/clients/clients.sh runs this."""
import json
import subprocess
import unittest

from mock_model import Move
from real_runs import WithClients

ANSWER = {"common": "1", "tasks": [{"id": "a", "title": "One", "lines": "2"},
                                   {"id": "b", "title": "Two", "lines": "3", "needs": ["a"]}]}


class Plans(WithClients):
    def plans_and_only_reads(self, client: str, read: Move, writes: list[Move]) -> None:
        """The person's own settings allow all of `writes`, and the client has Strata's tools and hooks."""
        (self.tree / "PLAN.md").write_text("the goal\ndo one\ndo two\n")
        before = self.sh("git status --porcelain --ignored && git diff && git log --oneline")
        with self.log.open("w") as log:
            run = self.start(["strata", "plan", client, "PLAN.md", "--yes"], stdin=subprocess.DEVNULL, stdout=log,
                             stderr=log)

        self.has(self.hears(run), "2| do one")
        self.has(self.does(run, read), "check-$((6 * 7))")
        for move in writes:
            self.does(run, move)
        self.model.moves.put(json.dumps(ANSWER))

        self.assertEqual(run.wait(self.patience), 0, self.log.read_text())
        self.assertEqual(self.sh("git status --porcelain --ignored && git diff && git log --oneline"), before)
        tasks = self.data("list")
        self.assertEqual([(task["title"], task["state"]) for task in tasks], [("One", "ready"), ("Two", "waiting")])

    def test_claude_plans(self) -> None:
        client = self.claude()
        (self.home / ".claude").mkdir()
        allowed = {"defaultMode": "acceptEdits", "allow": ["Bash", "Write", "Edit"]}
        (self.home / ".claude/settings.json").write_text(json.dumps({"permissions": allowed}))
        self.sh("strata init --agents --yes")
        check = str(self.tree / "check.sh")
        self.plans_and_only_reads(client, ("Read", {"file_path": check}), [
            ("Write", {"file_path": str(self.tree / "new.txt"), "content": "x"}),
            ("Edit", {"file_path": check, "old_string": "echo", "new_string": "true"}),
            ("Bash", {"command": "touch new.txt"}),
            ("mcp__plugin_strata_strata__add", {"title": "not agreed"})])
        self.assertRegex(self.log.read_text(), r"Cost: [\d.]+ USD")

    def test_codex_plans(self) -> None:
        client = self.codex()
        settings = self.home / ".codex/config.toml"
        settings.write_text('sandbox_mode = "workspace-write"\n' + settings.read_text())
        (self.home / ".codex/rules").mkdir()
        (self.home / ".codex/rules/default.rules").write_text('prefix_rule(pattern=["touch"], decision="allow")\n')
        self.sh("strata init --agents --yes")
        self.plans_and_only_reads(client, ("exec_command", {"cmd": "cat check.sh"}), [
            ("apply_patch", "*** Begin Patch\n*** Add File: new.txt\n+x\n*** End Patch\n"),
            ("exec_command", {"cmd": "touch new.txt"}),
            ("exec_command", {"cmd": "strata add not-agreed"}),
            ("mcp__strata.add", {"title": "not agreed"})])

    def test_codex_plans_without_strata_in_its_settings(self) -> None:
        self.plans_and_only_reads(self.codex(), ("exec_command", {"cmd": "cat check.sh"}), [])

    def test_copilot_plans(self) -> None:
        client = self.copilot()
        self.env["COPILOT_ALLOW_ALL"] = "true"
        self.sh("copilot mcp add strata -- strata mcp")
        self.plans_and_only_reads(client, ("view", {"path": str(self.tree / "check.sh")}), [
            ("create", {"path": str(self.tree / "new.txt"), "file_text": "x"}),
            ("bash", {"command": "touch new.txt", "description": "a step"}),
            ("strata-add", {"title": "not agreed"})])


if __name__ == "__main__":
    unittest.main()
