#!/usr/bin/env python3
"""top.py - `strata top` in a real pseudo-terminal. The command line checks what its keys did."""
import base64
import fcntl
import os
import random
import re
import select
import signal
import struct
import subprocess
import tempfile
import termios
import time
import unittest
from collections.abc import Callable
from pathlib import Path

from desk import STRATA, Desk

ROW = re.compile(r"\x1b\[(\d+)H\x1b\[K\x1b\[\d+m([^\x1b]*)\x1b\[0m")
FIRST_SCREEN = b"\x1b[?25h\x1b[?1049l"
FAILED = """strata add build; strata add deploy --after 1; strata add lint
    strata fail 1 --reason 'no network' --agent ann; strata fail 3 --reason style --agent ann"""
PATIENCE_S = 20


class Top(unittest.TestCase):
    def start(self, commands: str) -> None:
        self.desk = Desk(Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.desk.run("strata init --new\n" + commands)
        self.master, self.slave = os.openpty()
        self.addCleanup(os.close, self.master)
        self.addCleanup(os.close, self.slave)
        self.usual = termios.tcgetattr(self.slave)
        self.resize(30, 100)
        self.top = self.enterContext(subprocess.Popen(
            [STRATA, "top", "--agent", "eve"], cwd=self.desk.dir, env=self.desk.env, stdin=self.slave,
            stdout=self.slave, stderr=self.slave, start_new_session=True,
            preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0)))
        self.addCleanup(self.top.kill)
        self.see("q quit")

    def resize(self, rows: int, columns: int) -> None:
        self.printed, self.height = b"", rows
        fcntl.ioctl(self.master, termios.TIOCSWINSZ, struct.pack("4H", rows, columns, 0, 0))

    def rows(self) -> list[str]:
        drawn = dict(ROW.findall(self.printed.decode(errors="replace")))
        return [drawn.get(str(row + 1), "") for row in range(self.height)]

    def until(self, holds: Callable[[], object]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not holds():
            self.assertLess(time.monotonic(), deadline, "\n" + "\n".join(self.rows()))
            if select.select([self.master], [], [], 0.05)[0]:
                self.printed += os.read(self.master, 65536)

    def see(self, *texts: str) -> None:
        self.until(lambda: all(text in "\n".join(self.rows()) for text in texts))

    def press(self, keys: str, *then: str) -> None:
        os.write(self.master, keys.encode())
        self.see(*then)

    def ends_restored(self, status: int) -> None:
        self.until(lambda: self.top.poll() is not None)
        self.assertEqual(self.top.returncode, status)
        self.assertEqual(termios.tcgetattr(self.master), self.usual)
        self.until(lambda: self.printed.endswith(FIRST_SCREEN))

    def test_shows_changes_by_itself(self) -> None:
        self.start("strata add build; strata add deploy --after 1")
        self.see("Needs you: 0", "deploy; after 1")
        self.desk.run("strata claim 1 --agent ann; strata reserve src --agent ann")
        self.see("task 1 (build); reserved src", "build; by ann")
        self.desk.run("strata fail 1 --reason 'no network' --agent ann")
        self.see("Needs you: 1", "reason: no network", "blocks: 2 (deploy)")
        self.press("l", "task 1 failed by ann")
        self.press("/depl\r", "Tasks with depl: 0 stopped")
        self.press("?", "undo the last answer")

    def test_answers_and_copies(self) -> None:
        self.start(FAILED)
        self.press("j3c", "strata cancel 3 --case", "Copied")
        copied = re.findall(rb"\x1b]52;c;(.*?)\a", self.printed)[0]
        self.assertIn(base64.b64decode(copied).decode(), self.desk.run("strata pending"))
        self.press("\r3\r", "Needs you: 1")  # the second answer comes too soon
        self.press("u", "There is nothing to undo")
        timeline = self.desk.run("strata log --all")
        self.assertIn("task 3 cancelled by eve", timeline)
        self.assertNotIn("task 1 cancelled", timeline)

    def test_asks_for_evidence(self) -> None:
        self.start("strata once --key mail -- sh -c 'seq 40; kill -9 $$' || true")
        self.press("e", "| 1\n")
        self.press("1\r", "needs a text", "How do you know?")
        self.press("it's sentü\x7f\x1b[200~ q\n2\x1b[201~", r"--evidence 'it'\''s sent q\n2'")
        self.press("\r", "Needs you: 0")
        self.assertIn('"evidence":"it\'s sent q\\n2"', self.desk.run("strata op show mail --json"))

    def test_a_settled_case_stays(self) -> None:
        self.start(FAILED)
        self.press("3", "strata cancel 1")
        self.desk.run("strata reopen 1 --agent ben")
        self.see("Needs you: 1")
        self.press("\rl", "Timeline")
        self.assertNotIn("cancelled", self.desk.run("strata log --all"))
        self.press("n", "Settled: task 1 reopened by ben", "Not sent")
        self.press("j", "reason: style")

    def test_refuses_an_answer_to_older_values(self) -> None:
        write = "strata -C ../other fact set api port {}; strata merge-state ../other"
        self.start("cp -r . ../other; strata fact set api port 1; " + write.format(2))
        self.press("2", "--take 2")
        self.desk.run(write.format("newer"))
        self.press("\r", "The values have changed", "newer")
        self.assertIn("newer", self.desk.run("strata pending"))

    def test_resizes_and_keeps_text_as_text(self) -> None:
        self.start(f"strata add '{'漢' * 60}'; strata fail 1 --reason '\x1b[2J\u202eevil {'x' * 60000}'")
        self.see(r"\x1b[2J\u202eevil")
        self.assertNotIn(b"\x1b[2J", self.printed)
        for rows, columns in ((14, 41), (1, 1), (50, 160)):
            self.resize(rows, columns)
            self.until(lambda: self.rows()[-1].startswith("j"))
            self.assertIn(max(len(row) + row.count("漢") for row in self.rows()), (columns - 1, columns))
            self.assertTrue(rows == 1 or "  [3] Cancel" in self.rows())

    def test_restores_the_terminal(self) -> None:
        for keys, status in (("q", 0), ("\x03", -signal.SIGINT), ("", -signal.SIGTERM)):
            self.start("")
            self.assertNotEqual(termios.tcgetattr(self.slave), self.usual)
            self.press(keys)
            if not keys:
                self.top.terminate()
            self.ends_restored(status)

    def test_survives_any_keys(self) -> None:
        self.start(FAILED)
        keys = [bytes([key]) for key in b"jk129ecunatl/?\r\x7f\x15\x00\xff\xc3[O~;"] + [b"\x1b", b"\x1b[", b"\x1b[6~"]
        os.write(self.master, b"".join(random.Random(1).choices(keys, k=600)) + b"zz\x1b q")
        self.ends_restored(0)

    def test_prints_once_without_a_terminal(self) -> None:
        self.start(FAILED)
        self.assertRegex(self.desk.run("strata top"), "^Needs you: 2\n[^\x1b]*Agents: [^\x1b]*Tasks: [^\x1b]*$")


if __name__ == "__main__":
    unittest.main()
