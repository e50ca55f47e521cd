#!/usr/bin/env -S python3 -B
"""scripts/check_all.py, test.sh and summary.sh, on a project whose tests are one line of shell each."""
import contextlib
import io
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "scripts"))

import check_all

# A test notes that it has run. Then it runs build/NAME, if that exists.
MESON_BUILD = """project('strata')
foreach name : ['fast', 'new', 'other', 'slow']
  test(name, find_program('sh'), args: ['-c', 'echo $0 >>ran; [ ! -e $0 ] || . ./$0', name], suite: name == 'new' ? 'some' : '')
endforeach
"""
PARTS = {name: [f'scripts/test.sh "$BUILD" {name} --logbase "$TEST_LOG" >/dev/null'] for name in ("quick", "long", "costly")}


class Driver(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.multiple(check_all, ROOT=self.root, PARTS=dict(PARTS)))
        for folder in ("scripts", "tests"):
            (self.root / folder).mkdir()
        for script in ("test.sh", "summary.sh"):
            shutil.copy(ROOT / "scripts" / script, self.root / "scripts")
        self.write({"meson.build": MESON_BUILD, ".gitignore": "/build", "tests/quick.txt": "fast",
                    "tests/costly.txt": "# why\n\nslow"})
        self.shell("git init -q && meson setup build", check=True)
        self.commit()

    def write(self, files):
        for name, text in files.items():
            (self.root / name).write_text(text + "\n")

    def shell(self, command, check=False):
        return subprocess.run(command, shell=True, cwd=self.root, check=check, text=True, capture_output=True)

    def commit(self):
        self.shell("git add -A && git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m a", check=True)

    def check(self, *arguments, status, ran):
        """Returns the output."""
        (self.root / "build/ran").write_text("")
        with mock.patch.object(sys, "argv", ["check_all.py", *arguments]), contextlib.redirect_stdout(io.StringIO()) as out:
            self.assertEqual(check_all.main(), status, out.getvalue())
        self.assertEqual(sorted((self.root / "build/ran").read_text().split()), ran.split())
        return out.getvalue()

    def test_a_result_is_valid_only_for_its_files(self):
        output = self.check("long", status=0, ran="new other")
        self.assertRegex(output, r"quick +not run\nlong +passed, \d+ s; tests passed: 2\ncostly +not run\n1 of 3 parts")
        (self.root / "proof/bounded").mkdir(parents=True)
        self.write({check_all.PROOF_RECORD: "written by a part"})
        self.commit()
        self.assertIn("3 of 3 parts have passed", self.check(status=0, ran="fast slow"))

        self.write({"new.c": ""})
        self.assertRegex(self.check("--summary", status=1, ran=""), r"long +not run on these files; on \w+: passed")
        self.assertRegex(self.check("long", status=0, ran="new other"), r"with uncommitted changes:[^$]*1 of 3 parts")

    def test_it_goes_on_after_a_failure_and_repeats_only_that_test(self):
        self.write({"build/new": "exit 1", "build/fast": "echo 'ok 1 a # skip'", "build/slow": "exit 77"})
        output = self.check(status=1, ran="fast new other slow")
        for text in ("    failed: new\n", "    skipped: slow\n", "    skipped cases: 1 in fast\n", "2 of 3 parts"):
            self.assertIn(text, output)

        self.write({"build/new": "true"})
        output = self.check(status=0, ran="new")
        self.assertIn("tests passed: 2\n    failed in an earlier try on these files: new\n", output)

    def test_an_interrupted_part_keeps_its_finished_tests(self):
        signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job inherits that it is ignored
        check_all.PARTS["long"] = [PARTS["long"][0] + " --suite some", "kill -INT $PPID; sleep 1"]
        self.assertRegex(self.check("long", "costly", status=1, ran="new"), r"long +unfinished.*\ncostly +not run")
        check_all.PARTS["long"] = PARTS["long"]
        self.check("long", status=0, ran="other")

    def test_a_part_does_not_pass_if_the_files_change_meanwhile(self):
        self.write({"build/new": "touch ../new.c"})
        self.check("long", status=1, ran="new other")
        (self.root / "new.c").unlink()
        self.write({"build/new": "true"})
        self.assertIn("the files changed while it ran", self.check("--summary", status=1, ran=""))
        self.check("long", status=0, ran="new other")

    def test_the_summary_of_ci_has_the_slowest_tests_before_its_last_line(self):
        self.write({"build/other": "sleep 1; exit 1"})
        self.shell("scripts/test.sh build long")
        summary = self.shell("scripts/summary.sh 0 build")
        self.assertEqual(summary.returncode, 1)
        self.assertRegex(summary.stdout, r"^the slowest tests.*\n(    \d+ s  .*(other|new) in build\n){2}failed: .*other")
        self.assertTrue(summary.stdout.endswith("\n1 passed, 1 failed\n"))


class Lists(unittest.TestCase):
    def test_ci_keeps_what_it_promises(self):
        costly = (ROOT / "tests/costly.txt").read_text().splitlines()
        promised = ("proof", "soak", "soak-landing", "cluster-soak", "git-soak", "jobs-soak", "soak-files-sync")
        moved = [name for name in costly if name in promised or name.startswith("compat-")]
        moved += [name for name in costly if name.startswith("git-") and name != "git-soak-gitea"]
        self.assertEqual(moved, [])


if __name__ == "__main__":
    unittest.main()
