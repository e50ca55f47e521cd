#!/usr/bin/env -S python3 -B
"""proof/bounded/cases.py runs a case again exactly if its goto program has changed, and records only a real pass."""
import contextlib
import io
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parents[2] / "proof/bounded"))

import cases

CASE = next(case for case in cases.CASES if case.name == "codec varint")


class Record(unittest.TestCase):
    def edit(self, path, old, new):
        text = (cases.ROOT / path).read_text()
        self.assertIn(old, text)
        (cases.ROOT / path).write_text(text.replace(old, new, 1))

    def test_only_a_change_of_the_program_repeats_a_case(self):
        tree = Path(self.enterContext(tempfile.TemporaryDirectory()))
        cases.copy_sources(tree, defect="")
        self.enterContext(mock.patch.object(cases, "ROOT", tree))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        passed = {}

        def check():
            return cases.check(CASE, passed, only_changed=True)

        self.assertEqual(check(), "passed")
        self.edit("src/base/pure/buffer.h", "struct st_buf {", "/* A comment. */\nstruct unrelated { int x; };\nstruct st_buf {")
        self.assertEqual(check(), "not run")

        # No instruction of this case names that struct's fields.
        self.edit("src/base/pure/buffer.h", "struct st_alloc {", "struct st_alloc {\n    void *more;")
        self.assertEqual(check(), "passed")

        self.edit("src/base/pure/buffer.c", "void st_buf_add_varint(struct st_buf *b, uint64_t value)\n{",
                  "void st_buf_add_varint(struct st_buf *b, uint64_t value)\n{\n    value ^= 1;")
        self.assertEqual(check(), "failed")
        self.assertEqual(passed, {})


if __name__ == "__main__":
    try:
        cases.cbmc()
    except subprocess.CalledProcessError:
        print("CBMC cannot be installed")
        sys.exit(1 if os.environ.get("STRATA_MUST_INSTALL") else 77)
    unittest.main()
