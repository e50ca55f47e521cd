#!/usr/bin/env python3
"""terminal.py - what only a terminal shows: colour, and completion with the Tab key in the real shells."""

import json
import os
import pty
import re
import select
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

STRATA = os.path.abspath(os.environ["STRATA"])
COLOUR = re.compile(r"\x1b\[[\d;]*m")
PATIENCE_S = 30

SETUP = r"""
git init -q --bare hub
for m in a b; do git init -q $m; git -C $m remote add origin ../hub; done
cd a
printf '#!/bin/sh\necho old\n' >run.sh
strata init --new --name a; strata track . --all; strata sync origin --yes
cd ../b
strata init --name b; strata track . --all; strata sync origin --yes
printf '#!/bin/sh\necho \033[32mfake\n' >run.sh; strata sync
cd ../a
printf '#!/bin/sh\necho new\n' >run.sh; strata sync
for key in 'mail ann@home=1*' '$(touch pwned)'; do strata op begin --key "$key" --needs-approval || true; done
"""
SHELLS = {
    "bash": (["--norc"], "source <(strata completion bash)"),
    "zsh": (["-f"], "autoload compinit; compinit -uD; source <(strata completion zsh)"),
    "fish": (["--no-config"], "strata completion fish | source"),
}


class Terminal(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.home = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.home)
        cls.env = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        cls.env.update(HOME=str(cls.home), PATH=f"{os.path.dirname(STRATA)}:{os.environ['PATH']}", TERM="xterm")
        (cls.home / ".local/share/fish/generated_completions").mkdir(parents=True)  # or fish reads all man pages
        subprocess.run(["sh", "-ec", SETUP], cwd=cls.home, env=cls.env, check=True, stdin=subprocess.DEVNULL,
                       stdout=subprocess.DEVNULL)

    def typed(self, line):
        return subprocess.check_output(["script", "-qec", line, "/dev/null"], cwd=self.home / "a", env=self.env,
                                       stdin=subprocess.DEVNULL, text=True)

    def pending_id(self, subject):
        items = json.loads(self.typed("strata pending --json"))["data"]["cases"]
        return next(item["id"] for item in items if item["subject"].startswith(subject))

    def test_colour_changes_no_text(self):
        def timeless(text):
            return re.sub(r"\d+ \w+ ago|just now", "", text)

        for command in ("status", "pending", "log -p", "diff --since 1d", "diff --since 1d --stat"):
            coloured = self.typed(f"strata {command}")
            self.assertRegex(coloured, COLOUR)
            self.assertNotRegex(coloured, r"\x1b\[[1-9][^\x1b]*\n", "a colour outlasts its line")
            for plain in ("NO_COLOR=1 strata {}", "TERM=dumb strata {}", "strata {} 2>&1 | cat"):
                self.assertEqual(timeless(self.typed(plain.format(command))), timeless(COLOUR.sub("", coloured)))
            self.assertNotRegex(self.typed(f"strata {command} --json"), COLOUR)

    def test_a_diff_has_only_its_own_colours(self):
        for command in ("pending", "log -p"):
            printed = self.typed(f"NO_COLOR= strata {command}")
            self.assertIn("\x1b[31m-echo old\x1b[0m", printed)
            self.assertIn("\x1b[32m+echo \\x1b[32mfake\x1b[0m", printed)

    def test_completion_starts_no_git_and_offers_no_shell_code(self):
        offered = self.typed("GIT_TRACE=$HOME/trace strata __complete -- pending ''")
        self.assertEqual({line.split("\t")[0] for line in offered.splitlines()},
                         {self.pending_id("mail"), self.pending_id("run.sh")})
        self.assertFalse((self.home / "trace").exists())
        self.assertIn("pwned", self.pending_id("$("))

    def wait_for(self, terminal, text):
        screen = b""
        while text.encode() not in screen:
            self.assertTrue(select.select([terminal], [], [], PATIENCE_S)[0], f"no {text} in {screen}")
            screen += os.read(terminal, 65536)

    def check_tab_key(self, shell):
        if shutil.which(shell) is None:
            self.skipTest(f"no {shell} here")
        options, setup = SHELLS[shell]
        mail, conflict = self.pending_id("mail"), self.pending_id("run.sh")
        pid, terminal = pty.fork()
        if pid == 0:
            os.chdir(self.home / "a")
            os.execvpe(shell, [shell, *options], self.env)
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.waitpid, pid, 0)
        self.addCleanup(os.kill, pid, signal.SIGKILL)

        os.write(terminal, f"{setup}; printf '<%s>' ready\n".encode())
        self.wait_for(terminal, "<ready>")
        for start, whole in [("resolve ", conflict), ("-C ../a resolve ", conflict), ("pending appr", mail),
                             ("pending approval:", mail), ("pending approval:mail\\ ann@home=", mail),
                             ("op approve x --case approval:m", mail)]:
            # Ctrl-A moves to the start of the line, so the shell prints the words that it has completed.
            os.write(terminal, f"strata {start}\t\x01printf '<%s>' \n".encode())
            self.wait_for(terminal, f"<{whole}>")

    def test_bash(self):
        self.check_tab_key("bash")

    def test_zsh(self):
        self.check_tab_key("zsh")

    def test_fish(self):
        self.check_tab_key("fish")


unittest.main()
