#!/usr/bin/env python3
"""The table of request ids is removed, emptied, or replaced by an older one.

    STRATA=build/strata tests/frontends/serve/agents/test_lost_ids.py [LostIds.TEST]
"""

import contextlib
import json
import unittest
from pathlib import Path

from agents_case import AgentsCase

import served


class LostIds(AgentsCase):
    def setUp(self):
        super().setUp()
        self.secret = self.grant("ci", "--tasks")
        self.state = Path(self.local("status")["state_dir"])
        self.add("first")
        self.older = {path: path.read_bytes() for path in self.table()}
        self.add("second")

    def table(self):
        return [self.state / "requests.db", *self.state.glob("requests.db-wal")]

    def add(self, request_id):
        with contextlib.closing(served.Server(self.workspace)) as server:
            reply = server.call(self.secret, "add", {"title": request_id}, headers={"Idempotency-Key": request_id})
            self.assertEqual(reply.status, 200, reply.text)

    def tells_of_loss(self):
        self.add("third")
        self.add("fourth")
        return "has lost requests of the last hour" in json.dumps(self.local("doctor"))

    def test_a_whole_table_is_no_loss_and_needs_no_seal(self):
        self.assertFalse(self.tells_of_loss())

        (self.state / "requests.db-last").unlink()
        self.assertFalse(self.tells_of_loss())
        self.assertEqual(len(self.local("list")), 4)

    def test_removed(self):
        for path in self.table():
            path.unlink()
        self.assertTrue(self.tells_of_loss())

    def test_emptied(self):
        for path in self.table():
            path.write_bytes(b"")
        self.assertTrue(self.tells_of_loss())

    def test_older(self):
        for path in self.table():
            path.write_bytes(self.older.get(path, b""))
        self.assertTrue(self.tells_of_loss())


if __name__ == "__main__":
    unittest.main()
