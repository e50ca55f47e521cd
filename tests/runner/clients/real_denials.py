#!/usr/bin/env python3
"""What the real clients let an agent of `run` do by default, and what a person learns of a denial."""
import os
import pty
import shlex
import subprocess
import unittest

from real_runs import Shell, WithClients


class Denials(WithClients):
    def setUp(self) -> None:
        super().setUp()
        (self.tree / "Makefile").write_text("test:\n\t@echo tested-$(ONLY)\ndeps:\n\t@echo prepared-$$((6 * 7))\n")
        self.sh("git add Makefile && git commit -qm Make && strata add one")

        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        rules = self.start(["strata", "rules", "--check", "make test", "--setup", "make deps"], stdin=terminal)
        self.assertEqual(rules.wait(self.patience), 0)

    def may_test_and_is_denied(self, words: str, shell: Shell) -> None:
        (self.bin / "lint").write_text("#!/bin/sh\necho linted-$((6 * 7))\n")
        (self.bin / "lint").chmod(0o755)

        run = self.begin(words)
        self.has(self.hears(run), "also with further arguments")
        self.has(self.does(run, shell("make test ONLY=parser")), "tested-parser")
        self.has(self.does(run, shell("make deps")), "prepared-42")
        self.assertNotIn("linted-42", self.does(run, shell("lint src")))
        self.model.moves.put(None)
        self.assertEqual(run.wait(self.patience), 1, self.log.read_text()[-3000:])

        report = self.data("report")
        self.assertEqual((self.data("show 1")["state"], report["attempts"]), ("asking", 1))
        remark = report["remarks"]["tasks"][0]["text"]
        self.has(remark, "was denied `lint src`")

        # The option that the remark names does allow the command.
        option = shlex.split(remark.split(" -- ")[1].split(" (or ")[0])
        argv = ["strata", "run", *words.split(), *([] if " -- " in words else ["--"]), *option]
        self.sh("strata add two")
        with self.log.open("w") as log:
            run = self.start(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.hears(run)
        self.has(self.does(run, shell("lint src")), "linted-42")

    def test_claude(self) -> None:
        self.may_test_and_is_denied(self.claude(), lambda line: ("Bash", {"command": line}))

    def test_gemini(self) -> None:
        self.may_test_and_is_denied(self.gemini(), lambda line: ("run_shell_command", {"command": line}))

    def test_copilot(self) -> None:
        self.may_test_and_is_denied(self.copilot(), lambda line: ("bash", {"command": line, "description": "a step"}))


if __name__ == "__main__":
    unittest.main()
