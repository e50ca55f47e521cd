#!/usr/bin/env python3
"""The real clients under `strata rules --confine`, against a mock model. tests/runner/clients/clients.sh runs this."""
import json
import os
import pty
import queue
import shlex
import subprocess
import unittest

from real_runs import Shell, WithClients

# Root becomes an ordinary user in a namespace of its own. Such a user can mount /proc only if nothing covers a part of it.
AS_USER = "unshare --mount-proc bwrap --dev-bind / / --unshare-user --uid 1000 --gid 1000"
COMMANDS = [
    "ls -la", "cat check.sh", "grep -rn check . --include=*.sh", "find . -name '*.sh'", "mkdir -p src/lib",
    "echo 'print(1)' >src/a.py", "python3 src/a.py", "python3 -m unittest --help", "cp src/a.py src/b.py",
    "mv src/b.py src/lib/c.py", "sed -i s/1/2/ src/a.py", "chmod +x check.sh", "sh check.sh one-file",
    "node -e 'console.log(1)'", "printf 'all:\\n\\ttrue\\n' >Makefile", "make all", "rm -r src/lib",
    "tar czf /tmp/a.tgz src", "cd src && ls | wc -l && cd ..", "A=1 env | sort | head -3", "git status --short",
    "git add -A", "git commit -m own-commit", "git checkout -b side", "git checkout -", "git rebase main",
    "git stash list", "git config core.hooksPath .husky", "strata show 1", "strata comment 1 from-the-agent",
]


class Confined(WithClients):
    def setUp(self) -> None:
        super().setUp()
        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        rules = ["strata", "rules", "--confine", "--confine-read", "~/.profile"]  # Codex starts a login shell
        self.assertEqual(self.start(rules, stdin=terminal).wait(self.patience), 0)
        self.sh("strata add one")

    def runs_everything(self, words: str, shell: Shell, commands: list[str], denial: str = "") -> None:
        # After a session outside the sandbox, the client's folder has its state too, which it expects to write.
        preview = json.loads(self.sh(f"strata run --dry-run --json {words}"))["data"]
        settings = [setting for setting in preview["environment"] if not setting.startswith("PWD=")]
        self.model.moves.put(shell("true"))
        self.model.moves.put(None)
        self.sh("echo go | " + shlex.join(["env", *settings, *preview["command"]]))
        self.model.requests = queue.Queue()
        self.has(self.sh(f"strata run --try {words}"), "starts in the sandbox")
        before = self.sh("cat ~/.claude.json; true")

        as_user = AS_USER if os.getuid() == 0 else ""
        with self.log.open("w") as log:
            run = self.start(f"{as_user} strata run --json --jobs 1 {words}".split(), stdin=subprocess.DEVNULL,
                             stdout=log, stderr=log)

        self.hears(run)
        for number, command in enumerate(["id -u | grep -vx 0", *commands]):
            self.has(self.does(run, shell(f"{command} && echo passed-{number}-o''k")), f"passed-{number}-ok")

        if denial:
            self.has(self.does(run, shell("mkfifo forbidden")), denial)
        self.has(self.does(run, shell(f"touch {self.tree}/stray")), "Read-only file system")
        self.model.moves.put(None)
        self.assertEqual(run.wait(self.patience), 0, self.log.read_text()[-3000:])
        self.assertEqual(self.sh("git log -1 --format=%s main"), "own-commit")
        self.assertEqual([comment["text"] for comment in self.data("comment 1")], ["from-the-agent"])
        self.assertEqual(self.sh("cat ~/.claude.json; true"), before)

    def test_claude(self) -> None:
        self.assertEqual(len(COMMANDS), 30)
        (self.home / ".claude.json").write_text("{}")
        (self.home / ".claude").mkdir()
        (self.home / "guard.sh").write_text("! grep -q mkfifo || { echo my-guard-says-no >&2; exit 2; }\n")
        hook = {"matcher": "Bash", "hooks": [{"type": "command", "command": "sh ~/guard.sh"}]}
        (self.home / ".claude/settings.json").write_text(json.dumps({"hooks": {"PreToolUse": [hook]}}))
        self.runs_everything(self.claude(), lambda line: ("Bash", {"command": line}), COMMANDS, "my-guard-says-no")
        self.assertTrue(list(self.home.glob(".claude/projects/*trees*/*.jsonl")))

    def test_codex(self) -> None:
        self.runs_everything(self.codex(), lambda line: ("exec_command", {"cmd": line}), COMMANDS)

    def test_gemini(self) -> None:
        """Its own policy denies some commands even with --yolo, such as `cat check.sh` after `ls`."""
        commands = ["touch made", "git add -A", "git commit -m own-commit", "strata comment 1 from-the-agent"]
        (self.home / ".gemini/policies").mkdir(parents=True)
        (self.home / ".gemini/policies/mine.toml").write_text(
            '[[rule]]\ntoolName = "run_shell_command"\ncommandPrefix = "mkfifo"\ndecision = "deny"\npriority = 900\n')
        self.runs_everything(self.gemini(), lambda line: ("run_shell_command", {"command": line}), commands, "denied by policy")

    def test_opencode(self) -> None:
        self.runs_everything(self.opencode(), lambda line: ("bash", {"command": line, "description": "a step"}), COMMANDS)

    def test_copilot(self) -> None:
        self.runs_everything(self.copilot(), lambda line: ("bash", {"command": line, "description": "a step"}), COMMANDS)


if __name__ == "__main__":
    unittest.main()
