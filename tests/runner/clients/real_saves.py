#!/usr/bin/env python3
"""Claude Code and Codex write a whole note from an outdated text. tests/runner/clients/clients.sh runs this."""
import os
import subprocess
import unittest
from pathlib import Path

from real_clients import Session
from session_world import World

READ = "# To do\n\n- [ ] pay the invoice\n- [ ] book the train\n"
ARRIVED = "# To do\n\n- [x] pay the invoice\n- [ ] book the train\n- [ ] call the plumber\n"
WRITTEN = READ + "- [ ] feed the cat\n"


class Saves(World):
    patience = 120

    def begin(self, client: str, has_hooks: bool) -> None:
        (self.bin / client).symlink_to(Path(os.environ["CLIENTS"], client))
        (self.home / ".profile").write_text(f"PATH={self.env['PATH']}\n")
        self.note = self.tree / "TODO.md"
        self.note.write_text(READ)
        self.sh("git init -q --bare ../hub && git remote add origin ../hub && strata track ./ && strata sync origin --yes")
        self.sh("git clone -q ../hub ../far && cd ../far && strata init --name far && strata sync origin --yes && strata track ./")
        if has_hooks:
            self.sh("strata init --agents --yes")

    def other_machine_edits(self) -> None:
        (self.root / "far/TODO.md").write_text(ARRIVED)
        self.sh("strata -C ../far sync && strata sync")
        self.assertEqual(self.note.read_text(), ARRIVED)

    def has_all_lines(self, guesses: list[str]) -> None:
        self.sh("strata sync && strata -C ../far sync")
        lines = (self.root / "far/TODO.md").read_text().splitlines()
        self.assertEqual(sorted(lines), sorted([*ARRIVED.splitlines(), "- [ ] feed the cat"]))
        self.assertEqual([item["evidence"].get("guess") for item in self.data("pending")["cases"]], guesses)

    def claude_writes(self, has_hooks: bool) -> str:
        """Returns what the model hears after the write."""
        (self.home / ".claude.json").write_text(f'{{"projects": {{"{self.tree}": {{"hasTrustDialogAccepted": true}}}}}}')
        self.begin("claude", has_hooks)
        s = Session(self)
        s.start("claude -p --input-format stream-json --output-format stream-json --verbose --permission-mode acceptEdits "
                "--allowedTools Bash",
                {"ANTHROPIC_BASE_URL": s.model.url, "ANTHROPIC_API_KEY": "none", "CLAUDE_CODE_DISABLE_NONESSENTIAL_TRAFFIC": "1"},
                stdin=subprocess.PIPE)
        self.send(s.process, {"type": "user", "message": {"role": "user", "content": "go"}})
        s.hears()
        s.does(("Read", {"file_path": str(self.note)}))
        self.other_machine_edits()
        heard = s.does(("Write", {"file_path": str(self.note), "content": WRITTEN}))
        self.session = s
        return heard

    def claude(self, has_hooks: bool) -> None:
        heard = self.claude_writes(has_hooks)
        if "feed the cat" in self.note.read_text():
            self.assertEqual("Strata has kept them" in heard, has_hooks)
            self.has_all_lines([] if has_hooks else ["merged"])
            return

        # Its tool refuses a file that has changed since the read. A shell command has no such check.
        self.session.bash(f"printf %s '{WRITTEN}' >TODO.md")
        self.has_all_lines(["merged"])

    def test_claude_with_hooks(self) -> None:
        self.claude(True)

    def test_claude_without_hooks(self) -> None:
        self.claude(False)

    def codex(self, has_hooks: bool) -> Session:
        s = Session(self)
        (self.home / ".codex").mkdir()
        (self.home / ".codex/config.toml").write_text(
            'model = "gpt-5.5"\nmodel_provider = "mock"\napproval_policy = "never"\nsandbox_mode = "danger-full-access"\n'
            f'[model_providers.mock]\nname = "mock"\nbase_url = "{s.model.url}/v1"\nwire_api = "responses"\n')
        self.begin("codex", has_hooks)
        s.start("codex app-server", {}, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.request(s.process, "initialize", clientInfo={"name": "test", "version": "1"})
        thread = self.request(s.process, "thread/start")["thread"]["id"]
        self.request(s.process, "turn/start", threadId=thread, input=[{"type": "text", "text": "go"}])
        s.hears()
        s.does(("exec_command", {"cmd": "cat TODO.md"}))
        self.other_machine_edits()
        return s

    def codex_adds_the_file(self, has_hooks: bool) -> None:
        """Such a patch replaces a file that exists."""
        lines = "".join(f"+{line}\n" for line in WRITTEN.splitlines())
        self.codex(has_hooks).does(("apply_patch", f"*** Begin Patch\n*** Add File: TODO.md\n{lines}*** End Patch\n"))
        self.has_all_lines(["merged"])

    def test_codex_with_hooks(self) -> None:
        self.codex_adds_the_file(True)

    def test_codex_without_hooks(self) -> None:
        self.codex_adds_the_file(False)

    def test_codex_writes_with_the_shell(self) -> None:
        self.codex(True).does(("exec_command", {"cmd": f"printf %s '{WRITTEN}' >TODO.md"}))
        self.has_all_lines(["merged"])

    def test_a_patch_of_codex_needs_no_guess(self) -> None:
        patch = "*** Begin Patch\n*** Update File: TODO.md\n@@\n-- [ ] call the plumber\n+- [ ] feed the cat\n*** End Patch\n"
        self.codex(True).does(("apply_patch", patch))
        self.sh("strata sync")
        self.assertEqual(self.note.read_text(), ARRIVED.replace("call the plumber", "feed the cat"))
        self.assertEqual(self.data("pending")["cases"], [])


if __name__ == "__main__":
    unittest.main()
