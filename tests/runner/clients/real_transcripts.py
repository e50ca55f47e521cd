#!/usr/bin/env python3
"""The transcripts of the real clients, against a mock model. tests/runner/clients/clients.sh runs this.

With FIXTURES=tests/runner/clients/transcripts, it also renews the files that tests/runner/scheduler/run_transcripts.bats reads.
"""
import json
import os
import subprocess
import unittest
from pathlib import Path

from real_runs import Shell, WithClients, Write
from session_world import Json


def shortened(line: str) -> str:
    """An event without its client's own long texts and lists, such as those of its tools."""
    def short(members: Json) -> Json:
        return {key: value for key, value in members.items()
                if isinstance(value, dict) or key == "content" and isinstance(value, list) or len(json.dumps(value)) < 200}
    return json.dumps(json.loads(line, object_hook=short), separators=(",", ":"))


class Transcripts(WithClients):
    def tells_its_steps(self, words: str, shell: Shell, write: Write, resumes: str) -> None:
        """`resumes` turns the command for a person into one that needs no terminal."""
        self.sh("strata add one")
        run = self.begin(words)
        self.hears(run)
        tree = next(self.home.glob(".local/state/strata/trees/*/1"))
        self.does(run, write(tree / "part.txt", "work\n"))
        self.does(run, shell("sh check.sh"))
        self.model.moves.put("All is done.\nGood night.")
        self.assertEqual(run.wait(self.patience), 0, self.log.read_text()[-3000:])

        if "FIXTURES" in os.environ:
            raw = self.sh("strata output 1 --attempt 1 --raw").replace(str(self.root), "/night")
            events = [shortened(line) for line in raw.split("\n") if line.startswith("{")]
            Path(os.environ["FIXTURES"], words.split()[0] + ".txt").write_text("\n".join(events) + "\n")

        text = self.sh("strata output 1 --attempt 1")
        self.assertRegex(text, r"(?s)# Task 1: one.*\nruns .*part\.txt\n.*\nruns .*sh check\.sh.*\| check-42\n"
                               r".*\nsays  All is done\.\n      Good night\.\n.*The check:\n.*\| check-42\n")
        self.assertNotIn('{"', text)

        # The work has landed, so its tree is gone.
        attempt = self.data("output 1 --attempts")["attempts"][0]
        self.assertEqual((attempt["outcome"], attempt["last_words"]), ("landed", "All is done.\nGood night."))
        with self.log.open("w") as log:
            again = self.start(["sh", "-c", attempt["resume"].replace("codex resume", "codex exec resume") + resumes],
                               stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.has(self.hears(again), "Good night.")

    def test_claude_tells_its_steps(self) -> None:
        self.tells_its_steps(self.claude(), lambda line: ("Bash", {"command": line}),
                             lambda path, text: ("Write", {"file_path": str(path), "content": text}), " -p more")

    def test_codex_tells_its_steps(self) -> None:
        self.tells_its_steps(self.codex(), lambda line: ("exec_command", {"cmd": line}),
                             lambda path, text: ("apply_patch", f"*** Begin Patch\n*** Add File: {path}\n+{text}*** End Patch\n"),
                             " --skip-git-repo-check more")

    def test_gemini_tells_its_steps(self) -> None:
        self.tells_its_steps(self.gemini(), lambda line: ("run_shell_command", {"command": line}),
                             lambda path, text: ("write_file", {"file_path": str(path), "content": text}),
                             " --skip-trust -m gemini-2.5-flash -p more")

    def test_opencode_tells_its_steps(self) -> None:
        self.tells_its_steps(self.opencode(), lambda line: ("bash", {"command": line, "description": "a step"}),
                             lambda path, text: ("write", {"filePath": str(path), "content": text}), " run more")

    def test_copilot_tells_its_steps(self) -> None:
        self.tells_its_steps(self.copilot() + " -- --allow-tool=shell(sh)",
                             lambda line: ("bash", {"command": line, "description": "a step"}),
                             lambda path, text: ("create", {"path": str(path), "file_text": text}), " -p more")


if __name__ == "__main__":
    unittest.main()
