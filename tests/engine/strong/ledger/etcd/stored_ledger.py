#!/usr/bin/env python3
"""stored_ledger.py - a ledger that release 0.4.0 left in etcd, with an archive and a segment, opens whole."""
import json
import unittest

from etcd_world import ROOT, World


class Stored(World):
    def test_release_4(self) -> None:
        stored = json.loads((ROOT / "tests/compat/etcd-v4.json").read_text())
        for key, value in stored["pairs"]:
            self.etcd.post("/v3/kv/put", {"key": key, "value": value})
        desk = self.alone("desk")
        (desk.state / "cluster/ledger").write_text(stored["settings"])
        self.assertEqual(desk.call("state"), "open")
        desk.call("attach=4")
        self.assertEqual(list(desk.head()), stored["head"])
        desk.refuses("is held", "lock=archived")
        desk.refuses("is held", "lock=recent")
        desk.call("announce", "lock=new")


if __name__ == "__main__":
    unittest.main()
