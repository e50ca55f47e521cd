"""A workspace with a server, for each test of this folder."""

import contextlib
import json
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[3] / "actions"))

import served
from workspace import Workspace


class AgentsCase(unittest.TestCase):
    def setUp(self):
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        self.workspace = Workspace(self.stack.enter_context(tempfile.TemporaryDirectory()))

    def serve(self, *options):
        return self.stack.enter_context(contextlib.closing(served.Server(self.workspace, *options)))

    def grant(self, name, *options):
        return served.grant(self.workspace, name, *options)

    def revoke(self, name):
        done = served.as_person(self.workspace, "access", "revoke", name, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)["data"]

    def local(self, *words):
        done = self.workspace.run(["--json", "--no-flush", *words])
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)["data"]

    def assert_refused(self, reply, status, words, what=""):
        self.assertEqual(reply.status, status, f"{what}: {reply.text}")
        self.assertIn(words, reply.error["message"], what)
        self.assertIs(reply.error["recorded"], False, what)
