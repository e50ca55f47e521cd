#!/usr/bin/env python3
"""The exchange over real connections. nodes.py names the environment."""

import http.client
import os
import random
import shutil
import ssl
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nodes import PATIENCE_S, STRATA, Node, Nodes, agree, certify, connect, wait_for


def reaches(writer: Node, reader: Node) -> None:
    value = f"v{time.monotonic_ns()}"
    writer.strata("fact", "set", writer.name, "says", value)
    reader.shows(value, "fact", "get", writer.name, "says")


def post(node: Node, key: Path | None, path: str = "/exchange") -> int:
    context = ssl.create_default_context(cafile=node.keys / "ca.crt")
    context.check_hostname = False
    context.verify_flags = ssl.VERIFY_DEFAULT
    if key:
        context.load_cert_chain(key.with_suffix(".crt"), key)
    connection = http.client.HTTPSConnection("127.0.0.1", node.port, context=context)
    try:
        connection.request("POST", path)
        return connection.getresponse().status
    finally:
        connection.close()


class Links(unittest.TestCase):
    def setUp(self) -> None:
        self.nodes = Nodes()
        self.addCleanup(self.nodes.close)

    def test_everything_travels_along_a_chain(self) -> None:
        a, b, c = self.nodes.add("abc")
        b.knows(a, c)
        a.knows(b)
        c.knows(b)
        reaches(a, c)
        reaches(c, a)
        a.strata("add", "paint the shed")
        c.shows("paint the shed", "list")
        a.strata("send", "at-c", "the paint is green")
        c.shows("the paint is green", "inbox")
        for status in (("painting",), ()):  # the second heartbeat writes no record
            a.strata("beat", *status)
            c.file_shows((a.state / "board/at-a").read_text(), ".strata/board/at-a")
        c.file_shows(" a\n", ".strata/names")
        agree(a, b, c)

    def test_news_does_not_wait_for_the_end_of_a_request(self) -> None:
        """A request stays open for 10 s. Were each fact to wait for that, the patience would run out."""
        a, b = self.nodes.add("ab")
        connect(a, b)
        deadline = time.monotonic() + PATIENCE_S
        for _ in range(20):
            reaches(a, b)
            self.assertLess(time.monotonic(), deadline)

    def test_files_follow_without_a_command(self) -> None:
        a, b = self.nodes.add("ab")
        connect(a, b)
        (a.root / "NOTES.md").write_text("first\n")
        a.strata("track", "NOTES.md")
        agree(a, b)
        b.strata("track", "NOTES.md")
        b.strata("view", "add", "queue")
        for writer, reader in (a, b), (b, a):
            with open(writer.root / "NOTES.md", "a") as notes:
                notes.write(f"from {writer.name}\n")
            reader.file_shows(f"from {writer.name}", "NOTES.md")
        self.assertEqual((a.root / "NOTES.md").read_text(), "first\nfrom a\nfrom b\n")
        a.strata("add", "paint the shed")
        b.file_shows("paint the shed", "QUEUE.md")

    def test_a_drop_keeps_the_base_until_another_machine_has_the_save(self) -> None:
        a, b = self.nodes.add("ab")
        connect(a, b)
        (a.root / "NOTES.md").write_text("first\n")
        a.strata("track", "NOTES.md")
        reaches(a, b)
        reaches(b, a)
        (a.state / "cluster").mkdir(exist_ok=True)
        (a.state / "cluster/machine").touch()
        b.kill()

        drop = ("archive", "--older-than", "0", "--drop-versions", "--yes")
        (a.root / "NOTES.md").write_text("second\n")
        self.assertIn("not synced with the cluster", a.strata(*drop))
        b.start()
        connect(a, b)
        a.shows("dropped 1 version", *drop)

    def test_three_machines_append_to_one_file(self) -> None:
        nodes = self.nodes.add("abc")
        for node in nodes:
            (node.root / "NOTES.md").write_text("first\n")
            node.strata("track", "NOTES.md")
        connect(*nodes)
        lines = [f"line {i}" for i in range(90)]
        for i, line in enumerate(lines):
            with open(nodes[i % 3].root / "NOTES.md", "a") as notes:
                notes.write(f"{line}\n")
            time.sleep(0.01)

        def equal_and_whole() -> bool:
            texts = {(node.root / "NOTES.md").read_text() for node in nodes}
            return len(texts) == 1 and sorted(texts.pop().splitlines()) == sorted(["first", *lines])

        wait_for("each line once, everywhere", equal_and_whole)

    def test_machines_that_only_connect(self) -> None:
        a, b, c = self.nodes.add("abc")
        b.knows(unreached="ac")
        a.knows(b)
        c.knows(b)
        reaches(a, c)
        reaches(c, a)
        b.reports("1 1", a)

    def test_a_machine_comes_back_at_another_address(self) -> None:
        a, b = self.nodes.add("ab")
        connect(a, b)
        reaches(a, b)
        b.kill()
        a.reports("cannot reach", b)
        b.start()
        reaches(b, a)  # a has the old address
        b.knows(unreached="a")
        a.knows(b)
        reaches(b, a)
        reaches(a, b)

    def test_kills_while_a_machine_catches_up(self) -> None:
        a, b, c = self.nodes.add("abc")
        a.fill(9000)
        connect(a, b, c)
        chance = random.Random(1)
        for victim in [b, a, c] * 3:
            time.sleep(chance.uniform(0, 0.1))
            victim.kill()
            victim.start()
            for node in a, b, c:
                node.knows(a, b, c)
        agree(a, b, c)
        c.strata("doctor")

    def test_a_state_is_put_back_under_the_service(self) -> None:
        a, b = self.nodes.add("ab")
        a.strata("count", "n", "+1")
        shutil.copytree(a.state, a.root / "saved")
        connect(a, b)
        a.strata("count", "n", "+20")
        agree(a, b)
        a.state.rename(a.root / "lost")
        (a.root / "saved").rename(a.state)
        a.strata("count", "n", "+300")
        for node in a, b:
            node.shows("321", "count", "n")

    def test_git_and_merge_state_bring_the_same_records(self) -> None:
        a, b = self.nodes.add("ab", git=True)
        a.run("git", "init", "-q", "--bare", hub := str(self.nodes.home / "hub"))
        connect(a, b)

        def work(node: Node, other: Node) -> None:
            for i in range(10):
                node.strata("count", "n", "+1")
                node.strata(*(["merge-state", str(other.root)] if i % 2 else ["sync", hub, "--yes"]))

        with ThreadPoolExecutor() as pool:
            list(pool.map(work, (a, b), (b, a)))
        agree(a, b)
        b.shows("20", "count", "n")
        b.strata("doctor")

    def test_a_copy_that_only_uses_git(self) -> None:
        a, b, outside = self.nodes.add("abc", git=True)
        a.run("git", "init", "-q", "--bare", hub := str(self.nodes.home / "hub"))
        (a.state / "cluster").mkdir()
        (a.state / "cluster/machine").touch()
        connect(a, b)
        reaches(b, a)
        reaches(a, b)
        outside.strata("fact", "set", "c", "says", "hello")
        for node in outside, a, outside:  # b never syncs
            node.strata("sync", hub, "--yes")
        agree(a, b, outside)

    def test_a_redaction_travels(self) -> None:
        a, b, c = self.nodes.add("abc")
        connect(a, b)
        a.strata("fact", "set", "db", "password", "hunter2-hunter2")
        agree(a, b)
        a.run("env", "-u", "STRATA_AGENT", "script", "-qec", f"{STRATA} redact --fact db password --yes", "/dev/null")
        wait_for("the redaction", lambda: not b.run("grep", "-rl", "hunter2", ".", check=False))
        connect(a, b, c)
        reaches(a, c)
        agree(a, b, c)
        # The order arrives as a record, and the service carries it out afterwards.
        wait_for("its end", lambda: "is unfinished" not in c.run(STRATA, "doctor", check=False))
        c.strata("doctor")
        self.assertEqual(c.run("grep", "-rl", "hunter2", ".", check=False), "")

    def test_the_service_finishes_a_killed_redaction(self) -> None:
        (a,) = self.nodes.add("a")
        a.kill()
        a.strata("fact", "set", "db", "password", "hunter2-hunter2")
        mortal = ("env", "-u", "STRATA_AGENT", "STRATA_DIE_AT=purge.begin", os.environ["STRATA_MORTAL"])
        a.run(*mortal, "redact", "hunter2-hunter2", "--yes", check=False)
        self.assertIn("is unfinished", a.run(STRATA, "doctor", check=False))
        a.start()
        wait_for("its end", lambda: "is unfinished" not in a.run(STRATA, "doctor", check=False))
        self.assertFalse(a.run("grep", "-rl", "hunter2", ".", check=False))

    def test_a_machine_that_left_is_refused(self) -> None:
        a, b = self.nodes.add("ab")
        connect(a, b)
        reaches(a, b)
        a.knows()
        a.strata("fact", "set", "a", "says", "later")
        b.reports("not on its list", a)
        self.assertNotIn("later", b.strata("fact", "get", "a", "says"))

    def test_certificates_of_other_workspaces_are_refused(self) -> None:
        a, b = self.nodes.add("ab")
        b.kill()
        b.keys = self.nodes.home / "other"
        certify(b.keys, "ca")
        certify(b.keys, "b")
        b.start()
        a.knows(b)
        self.assertEqual(post(a, None), 403)
        self.assertEqual(post(a, b.keys / "b.key"), 403)
        wait_for("a refuses the server", lambda: "certificate" in a.tell("state b"))
        self.assertIn("cannot reach", a.tell("state b"))
        self.assertEqual(post(a, a.keys / "b.key", "/later"), 404)
        self.assertEqual(post(a, a.keys / "b.key"), 503)  # accepted, but it has no letter


if __name__ == "__main__":
    unittest.main()
