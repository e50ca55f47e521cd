#!/usr/bin/env python3
"""What Strata has set up does no harm when the program is missing, older or broken."""
import json
import shutil
import subprocess
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from session_world import World

SHELLS = [path for name in ("sh", "bash", "zsh", "fish") if (path := shutil.which(name))]
BAD_PROGRAMS = {
    "an unknown option": "echo 'strata: unknown option --client' >&2; exit 2",
    "an unknown hook": "echo 'strata: NAME is stop' >&2; exit 1",
    "a crash": "kill -9 $$",
}
DRIVE_PLUGIN = """
import plugin from './plugin.mjs';
import openclaw from './openclaw.mjs';
const hooks = await plugin.server({ directory: process.cwd() });
await hooks['tool.execute.before']({ sessionID: 'a', tool: 'edit' }, { args: {} });
const handlers = {}, context = { sessionId: 'a', workspaceDir: process.cwd() };
openclaw.register({ on: (event, handler) => { handlers[event] = handler; } });
await handlers.before_prompt_build({}, context);
console.log(JSON.stringify(await handlers.before_tool_call({ toolName: 'edit' }, context)));
"""


def calls_in(value: Any) -> Iterator[str]:
    if isinstance(value, str) and "strata hook" in value:
        yield value
    elif isinstance(value, (dict, list)):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from calls_in(inner)


class MissingProgram(World):
    def setUp(self) -> None:
        super().setUp()
        for client in "claude", "codex", "copilot", "gemini", "opencode":
            self.install(client, "")
        self.gemini = self.home / ".gemini/settings.json"
        self.files = [self.tree / ".git/strata/plugin/hooks/hooks.json", self.home / ".codex/hooks.json",
                      self.home / ".copilot/hooks/strata.json", self.gemini]

    def install(self, name: str, script: str) -> None:
        (self.bin / name).unlink(missing_ok=True)
        (self.bin / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.bin / name).chmod(0o755)

    def calls(self, file: Path) -> list[str]:
        return list(calls_in(json.loads(file.read_text())))

    def call(self, shell: str, command: str, given: object = None) -> subprocess.CompletedProcess[str]:
        return subprocess.run([shell, "-c", command], cwd=self.tree, env=self.env, input=json.dumps(given), text=True,
                              capture_output=True, check=False)

    def assert_harmless(self, why: str) -> None:
        for file in self.files:
            self.assertGreater(len(self.calls(file)), 4)
            for shell in SHELLS if "codex" in str(file) else SHELLS[:2]:  # Codex takes the person's shell
                for command in self.calls(file):
                    done = self.call(shell, command)
                    self.assertEqual((done.returncode, done.stdout), (0, ""), f"{why}, {shell}: {command}")

    def test_no_hook_fails(self) -> None:
        self.sh("strata init --agents --yes")
        (self.bin / "strata").unlink()
        self.assert_harmless("missing")
        for why, script in BAD_PROGRAMS.items():
            self.install("strata", script)
            self.assert_harmless(why)

    def test_a_refusal_passes_the_guard(self) -> None:
        self.sh(r"strata init --agents --yes && strata reserve a.txt --agent bob --reason '100%s \033'")
        edit = {"session_id": "a", "tool_name": "Write", "tool_input": {"file_path": f"{self.tree}/a.txt"}}
        command = next(one for one in self.calls(self.files[1]) if "pre-tool" in one)
        for shell in SHELLS:
            done = self.call(shell, command, edit)
            self.assertEqual(done.returncode, 2, shell)
            self.assertRegex(done.stderr, r"^Strata: .* is reserved by bob .*100%s \\+033")

        self.sh("strata reserve b.txt --shared --agent bob")
        done = self.call("sh", command, edit | {"tool_input": {"file_path": f"{self.tree}/b.txt"}})
        self.assertEqual(done.returncode, 0)
        self.assertIn("reservation is shared", json.loads(done.stdout)["hookSpecificOutput"]["additionalContext"])

    def test_a_hook_is_told_no_more_time_than_its_client_gives(self) -> None:
        self.sh("strata init --agents --yes")
        self.install("strata", 'echo "${STRATA_HOOK_TIMEOUT:-10}"')
        for file, seconds in (self.files[0], 30), (self.files[1], 10):
            for event in "PreToolUse", "PostToolUse":
                hook = json.loads(file.read_text())["hooks"][event][0]["hooks"][0]
                self.assertEqual((hook["timeout"], int(self.call("sh", hook["command"]).stdout)), (seconds, seconds))

    def test_the_words_of_a_newer_version_block_nothing(self) -> None:
        self.sh("strata hook pre-think --client copilot")
        self.sh("strata hook pre-tool --of-tomorrow")

    @unittest.skipUnless(shutil.which("node"), "needs Node.js")
    def test_the_plugin_lets_tools_run(self) -> None:
        self.install("openclaw", "")
        self.sh("strata init --agents --yes && cp ~/.config/opencode/plugin/strata.js plugin.mjs")
        self.sh("cp ~/.config/strata/openclaw/strata.js openclaw.mjs")
        (self.tree / "drive.mjs").write_text(DRIVE_PLUGIN)
        (self.bin / "strata").unlink()
        self.assertEqual(self.sh("node drive.mjs"), "{}")
        for script in *BAD_PROGRAMS.values(), "echo another program":
            self.install("strata", script)
            self.assertEqual(self.sh("node drive.mjs"), "{}")

    def test_old_entries_are_reported_and_replaced(self) -> None:
        self.sh("strata init --agents --yes")
        new = [json.loads(file.read_text()) for file in self.files]
        for file in self.files:
            old = """walk(if type == "string" then (match("strata hook [a-z -]*[a-z]").string // .) else . end)"""
            file.write_text(self.sh(f"jq '{old}' '{file}'"))
        self.sh("strata init --agents --dry-run")
        report = self.sh("strata doctor")
        for file in self.files:
            self.assertIn(f"{file} has old hooks", report)

        self.sh("strata init --agents")
        self.assertEqual([json.loads(file.read_text()) for file in self.files], new)
        self.assertNotIn("old hooks", self.sh("strata doctor"))

    def test_old_entries_of_another_workspace(self) -> None:
        old = {"hooks": [{"type": "command", "command": "strata hook stop --client gemini", "timeout": 10000}]}
        own = {"hooks": [{"type": "command", "command": "strata hook stop | tee log"}]}
        self.gemini.parent.mkdir()
        self.gemini.write_text(json.dumps({"hooks": {"AfterAgent": [old, own]}}))
        self.assertIn("has old hooks", self.sh("strata doctor"))

        self.sh("strata init --agents --yes")
        settings = json.loads(self.gemini.read_text())
        self.assertEqual(settings["hooks"]["AfterAgent"][1:], [own])

        self.sh("strata uninit --yes")
        self.assertEqual(json.loads(self.gemini.read_text()), {"hooks": {"AfterAgent": [own]}})

    def test_git_merges_and_pushes_without_the_program(self) -> None:
        self.sh("""set -e; git config user.name t; git config user.email t@example.org
            mkdir ../gone; cp "$(command -v strata)" ../gone; git init -q --bare ../hub; git remote add origin ../hub
            ../gone/strata init --git-merge '*.txt' --git-records --yes; grep -q gone .git/hooks/pre-push; rm -r ../gone
            seq 9 | tee clean.txt >clash.txt; git add .; git commit -qm base; git branch other
            sed -i 1s/.*/ours/ *.txt; git commit -qam ours; git checkout -q other
            sed -i 9s/.*/theirs/ clean.txt; sed -i 1s/.*/theirs/ clash.txt; git commit -qam theirs; git checkout -q -
            git push -q origin HEAD""")
        self.assertIn("is missing, so Git merges by lines", self.sh("git merge other", status=1))
        self.assertEqual(self.sh("git diff --name-only --diff-filter=U"), "clash.txt")
        self.assertRegex(self.sh("cat clean.txt"), "(?s)^ours.*theirs$")
        self.assertRegex(self.sh("cat clash.txt"), "^<<<<<<< ours\nours\n=======\ntheirs\n")
        self.assertIn("which is missing: `strata init --git-merge '*.txt'`", self.sh("strata doctor"))

        self.sh('''git config merge.strata.driver "'$(command -v strata)' merge-driver %O %A %B %L %P"''')
        self.assertIn("has an old entry", self.sh("strata doctor"))
        self.assertNotIn("merge driver", self.sh("strata init --git-merge '*.txt' --quiet && strata doctor"))


if __name__ == "__main__":
    unittest.main()
