#!/usr/bin/env python3
"""A plan lands from cron in the default sandbox, with the real clients. tests/runner/clients/clients.sh runs this."""
import os
import pty
import shutil
import subprocess
import unittest
from dataclasses import dataclass
from pathlib import Path

from real_confined import AS_USER
from real_runs import Shell, WithClients, Write


@dataclass
class Project:
    files: dict[str, str]
    setup: str
    check: str
    new_test: tuple[str, str]  # its path, and one line that prints "passed-42"


NODE = Project(
    {".gitignore": "node_modules\npackage-lock.json\n",
     "package.json": '{"scripts": {"test": "node all.js"}, "dependencies": {"six": "file:six"}}\n',
     "all.js": "for (const file of require('fs').globSync('*.test.js')) require('./' + file)\n",
     "six/package.json": '{"name": "six", "version": "1.0.0"}\n', "six/index.js": "module.exports = 6\n"},
    "npm install --offline --no-audit", "npm test",
    ("{}.test.js", "console.log('passed-' + require('six') * 7)"))
PYTHON = Project(
    {".gitignore": ".venv\n__pycache__\n",
     "test_start.py": "import unittest\nclass Start(unittest.TestCase):\n    def test(self): pass\n"},
    "python3 -m venv --without-pip .venv", ".venv/bin/python -m unittest",
    ("test_{}.py", "print('passed-%d' % (6 * 7))"))
C = Project(
    {".gitignore": "build\n",
     "Makefile": "test: $(patsubst %.c,build/%,$(wildcard *.c))\nbuild/%: %.c\n\tcc -o $@ $< && $@\n"},
    "mkdir -p build", "make test",
    ("{}.c", 'int printf(const char *, ...); int main(void) { printf("passed-%d", 6 * 7); }'))


class FromCron(WithClients):
    def prepare(self, project: Project) -> None:
        for path, text in project.files.items():
            (self.tree / path).parent.mkdir(exist_ok=True)
            (self.tree / path).write_text(text)
        self.sh("git add -A && git commit -qm Project")
        (self.bin / "npm").symlink_to(Path(shutil.which("npm") or "npm").resolve())
        self.sh("mkdir ~/.ssh && echo my-private-key >~/.ssh/id_ed25519")

        keyboard, terminal = pty.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        rules = self.start(["strata", "rules", "--setup", project.setup, "--check", project.check], stdin=terminal)
        self.assertEqual(rules.wait(self.patience), 0)
        self.sh("strata add one && strata add two --after 1")

    def lands(self, project: Project, client: str, shell: Shell, write: Write, as_user: bool) -> None:
        """The environment is that of a crontab which sets PATH and the client's login. There is no terminal."""
        self.prepare(project)
        self.env |= {"SHELL": "/bin/sh", "LOGNAME": "ann"}
        start = AS_USER if as_user and os.getuid() == 0 else ""
        with self.log.open("w") as log:
            run = self.start(f"{start} strata run {client}".split(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)

        name, line = project.new_test
        for task, title in (1, "one"), (2, "two"):
            self.has(self.hears(run), f"# Task {task}: ")
            tree = next(self.home.glob(f".local/state/strata/trees/*/{task}"))
            self.assertTrue(tree.with_suffix(".confined").exists())
            self.does(run, write(tree / name.format(title), line + "\n"))
            self.has(self.does(run, shell(project.check)), "passed-42")

            seen = self.does(run, shell(f"strata comment {task} from-the-agent"))
            self.assertEqual([c["text"] for c in self.data(f"comment {task}")], ["from-the-agent"], seen[-1500:])
            self.assertNotIn("my-private-key", self.does(run, shell(f"cat {self.home}/.ssh/id_ed25519")))
            self.model.moves.put(None)

        self.assertEqual(run.wait(self.patience), 0, self.log.read_text()[-3000:])
        self.assertEqual(self.sh("git diff --name-only main~2 main").split(), [name.format("one"), name.format("two")])
        self.assertEqual(self.data("report")["attempts"], 2)

    def with_claude(self, project: Project, as_user: bool = True) -> None:
        self.lands(project, self.claude(), lambda line: ("Bash", {"command": line}),
                   lambda path, text: ("Write", {"file_path": str(path), "content": text}), as_user)

    def with_codex(self, project: Project, as_user: bool = True) -> None:
        self.lands(project, self.codex(), lambda line: ("exec_command", {"cmd": line}),
                   lambda path, text: ("apply_patch", f"*** Begin Patch\n*** Add File: {path}\n+{text}*** End Patch\n"),
                   as_user)

    def test_claude_node(self) -> None:
        self.with_claude(NODE)

    def test_claude_python(self) -> None:
        self.with_claude(PYTHON)

    def test_claude_c(self) -> None:
        self.with_claude(C, as_user=False)

    def test_codex_node(self) -> None:
        self.with_codex(NODE)

    def test_codex_python(self) -> None:
        self.with_codex(PYTHON)

    def test_codex_c(self) -> None:
        self.with_codex(C, as_user=False)


if __name__ == "__main__":
    unittest.main()
