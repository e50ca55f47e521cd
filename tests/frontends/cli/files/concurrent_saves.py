#!/usr/bin/env python3
"""concurrent_saves.py - merges of tracked files keep their meaning: JSON, first texts and headings.

    STRATA=build/strata tests/frontends/cli/files/concurrent_saves.py [-k PATTERN]

STRATA_SEEDS sets the number of random histories.
"""
import itertools
import json
import os
import random
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

STRATA = os.path.abspath(os.environ["STRATA"])
SEEDS = int(os.environ.get("STRATA_SEEDS", "2"))
ENV = {"PATH": f"{Path(STRATA).parent}:{os.environ['PATH']}", "GIT_CONFIG_GLOBAL": "/dev/null"}
ENV |= {name: value for name, value in os.environ.items() if name.endswith(("SAN_OPTIONS", "PROFILE_FILE"))}


def pretty(**members: Any) -> str:
    return json.dumps(members, indent=2) + "\n"


def without_duplicates(members: list[tuple[str, Any]]) -> dict[str, Any]:
    assert len(dict(members)) == len(members), members
    return dict(members)


class Replica:
    def __init__(self, path: Path, file: str) -> None:
        self.path, self.file = path, file
        path.mkdir()
        self.run("git", "init", "--template=")
        self.strata("init", "--name", path.name)

    def run(self, *words: str, code: int = 0) -> str:
        env = {**ENV, "HOME": str(self.path.parent)}
        done = subprocess.run(words, cwd=self.path, env=env, capture_output=True, text=True, check=False)
        assert done.returncode == code, (words, done.returncode, done.stderr)
        return done.stdout

    def strata(self, *words: str, code: int = 0) -> str:
        return self.run(STRATA, *words, code=code)

    def write(self, text: str) -> None:
        (self.path / self.file).write_text(text)

    def save(self, text: str) -> None:
        self.write(text)
        self.strata("track", self.file)

    def text(self) -> str:
        return (self.path / self.file).read_text()

    def value(self) -> Any:
        return json.loads(self.text(), object_pairs_hook=without_duplicates)

    def commit(self) -> None:
        self.run("git", "add", self.file)
        self.run("git", "-c", "user.name=a", "-c", "user.email=a@example.com", "commit", "-m", "save")

    def take(self, path: Path) -> None:
        self.strata("merge-state", str(path))

    def pending(self) -> Any:
        return json.loads(self.strata("pending", "--json"))["data"]["pending"]

    def candidates(self) -> list[list[str]]:
        return [[item.get("value") or "" for item in entry["items"]] for entry in self.pending()]

    def resolve(self, *words: str, code: int = 0) -> None:
        self.strata("resolve", self.pending()[0]["id"], *words, code=code)

    def history(self) -> str:
        return self.strata("history", f"file:{self.file}", "--json", "--limit", "0")

    def frozen(self) -> Path:
        """Its records as they are now, to be received later."""
        path = Path(tempfile.mkdtemp(dir=self.path.parent))
        shutil.copytree(self.path, path, dirs_exist_ok=True)
        return path

    def merge_driver(self, *texts: str, code: int = 0) -> str:
        for name, text in zip(("base", "ours", "theirs"), texts):
            (self.path / name).write_text(text)
        self.strata("merge-driver", "base", "ours", "theirs", "7", self.file, code=code)
        return (self.path / "ours").read_text()


class Replicas(unittest.TestCase):
    file = "state.json"

    def start(self, text: str | None = None, names: str = "ab") -> list[Replica]:
        top = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, top)
        self.all = [Replica(top / name, self.file) for name in names]
        self.all[0].strata("fact", "set", "workspace", "is", "here")
        if text is not None:
            self.all[0].save(text)
        for replica in self.all[1:]:
            replica.take(self.all[0].path)
            if text is not None:
                replica.strata("track", self.file)
        return self.all

    def cross(self) -> None:
        """All receive at the same moment, so all merge without knowing of the other merges."""
        sent = {replica: replica.frozen() for replica in self.all}
        for replica, other in itertools.permutations(self.all, 2):
            replica.take(sent[other])

    def converge(self) -> str:
        for _ in range(3):
            self.cross()
        history = self.all[0].history()
        self.cross()
        self.assertEqual(history, self.all[0].history(), "the repairs go on")
        for replica in self.all[1:]:
            self.assertEqual(replica.text(), self.all[0].text())
        return self.all[0].text()

    def merge(self, base: str | None, *sides: str) -> str:
        for replica, side in zip(self.start(base, "abc"[:len(sides)]), sides):
            replica.save(side)
        return self.converge()

    def assert_clean(self, text: str) -> None:
        self.assertEqual(self.converge(), text)
        self.assertEqual(self.all[0].candidates(), [])


class Json(Replicas):
    def test_different_keys(self) -> None:
        self.merge(pretty(mail=1), pretty(mail=1, a=2), pretty(mail=1, b=2), pretty(mail=3))
        self.assert_clean(pretty(mail=3, a=2, b=2))

    def test_same_key_at_different_places(self) -> None:
        self.merge(pretty(x=1, y=1, z=1), pretty(k=1, x=1, y=1, z=1), pretty(x=1, y=1, k=2, z=1))
        self.assertEqual(self.all[0].value()["k"], 2)
        self.assertEqual(self.all[0].candidates(), [["1", "2"]])

    def test_both_create(self) -> None:
        self.merge(None, '{"a":1.50}', '{"b":1e3}')
        self.assert_clean('{"a":1.50,"b":1e3}')

    def test_tracked_after_the_records_came(self) -> None:
        a, b = self.start()
        a.save(pretty(a=1))
        b.take(a.path)
        b.save(pretty(b=1))
        self.assert_clean(pretty(a=1, b=1))

    def test_resolve_changes_only_that_value(self) -> None:
        self.merge(pretty(n={"k": 0}), pretty(n={"k": 1}), pretty(n={}), pretty(n={"k": 3}))
        a, b, _ = self.all
        self.assertEqual([item["replica"] for item in a.pending()[0]["items"]], ["a", "b", "c"])
        b.save(pretty(n={"k": 3}, later=1))
        b.resolve("--value", "not json", code=2)
        b.resolve("--take", "1")
        self.assert_clean(pretty(n={"k": 1}, later=1))

    def test_resolve_a_long_value(self) -> None:
        self.merge(pretty(k=""), pretty(k="a" * 70000), pretty(k="b" * 70000))
        self.all[1].resolve("--take", "1")
        self.assert_clean(pretty(k="a" * 70000))

    def test_line_over_the_limit(self) -> None:
        long = '",' * 50000
        self.merge("{}", json.dumps({"a": long}), json.dumps({"b": long}))
        self.assertEqual(self.all[0].value(), {"a": long, "b": long})

    def test_many_conflicts_are_one_item(self) -> None:
        texts = [pretty(**dict.fromkeys("abcdefghijk", n)) for n in range(3)]
        self.merge(*texts)
        self.all[0].resolve("--take", "1")
        self.assert_clean(texts[1])

    def test_conflicts_do_not_pile_up(self) -> None:
        a, b = self.start('{"at": 0, "a": 0, "b": 0}')
        for minute in range(1, 9):
            for replica, name in ((a, "a"), (b, "b")):
                replica.save(json.dumps(replica.value() | {"at": f"{name}{minute}", name: minute}))
            self.cross()
            self.assertEqual(a.value(), {"at": f"b{minute}", "a": minute, "b": minute})
        self.converge()
        self.assertEqual(a.candidates(), [['"a8"', '"b8"']])

    def test_sequential_edits_stay(self) -> None:
        a, b = self.start(pretty(k=1))
        for text in ('{\n"k": 1,\n"z": 1\n}\n', '{\n"z": 2,\n"k": 1,\n"z": 1\n}\n', "{ broken\n", "[ 1 ]"):
            a.save(text)
            b.take(a.path)
            self.assertEqual(b.text(), text)
            a, b = b, a
        self.assertNotIn("strata-merge", a.history())

    def test_stale_writer(self) -> None:
        a, _ = self.start(pretty(k=0))
        a.strata("track", "--seen", self.file, "--agent", "slow")
        a.save(pretty(k=1, quick=1))
        a.write(pretty(k=2, slow=1))
        a.strata("status", "--agent", "slow")
        self.assertEqual(a.text(), pretty(k=2, quick=1, slow=1))
        self.assertEqual(a.candidates(), [["1", "2"]])

    def test_concurrent_answers(self) -> None:
        self.merge(pretty(k=0), pretty(k=1), pretty(k=2))
        for replica in self.all:
            replica.resolve("--take", "1")
        self.assert_clean(pretty(k=1))

    def test_commit_before_its_records(self) -> None:
        a, b = self.start(pretty(k=0))
        a.commit()
        b.run("git", "fetch", str(a.path))
        b.run("git", "reset", "FETCH_HEAD")
        b.strata("status")
        a.save(pretty(k=1))
        a.commit()
        a.save(pretty(k=2))
        b.run("git", "pull", "--ff-only", str(a.path))
        b.strata("status")
        self.assertEqual(b.text(), pretty(k=1))
        self.assertIn('k\\": 1', b.history())
        self.assert_clean(pretty(k=2))

    def test_own_commit_is_a_save(self) -> None:
        a, b = self.start(pretty(k=0))
        b.commit()
        a.save(pretty(k=1))
        a.save(pretty(k=2))
        b.write(pretty(k=1))
        b.commit()
        b.strata("status")
        self.converge()
        self.assertEqual([sorted(values) for values in a.candidates()], [["1", "2"]])

    def test_archived_sides(self) -> None:
        a, b = self.start(pretty(k=0))
        for replica in (a, b):
            replica.save(pretty(k=0, **{replica.path.name: 1}))
            replica.strata("archive", "--older-than", "0s")
        self.assert_clean(pretty(k=0, a=1, b=1))

    def test_driver(self) -> None:
        a, _ = self.start(pretty(k=0))
        self.assertEqual(a.merge_driver("", pretty(a=1), pretty(b=1)), pretty(a=1, b=1))
        self.assertEqual(a.merge_driver(pretty(k=0), pretty(k=1, a=1), pretty(k=2)), pretty(k=2, a=1))
        self.assertEqual(a.candidates(), [["1", "2"]])
        a.file = "package.json"
        self.assertIn("<<<<<<<", a.merge_driver(pretty(k=0), pretty(k=1), pretty(k=2), code=1))


class FirstTexts(Replicas):
    file = "day.md"
    title, seven, eight = "# Monday\n", "\n## Invoice 7\n\n- paid\n", "\n## Invoice 8\n\n- late\n- paid\n"

    def test_entries_stay_whole(self) -> None:
        self.merge(None, self.title + self.seven, self.title + self.eight)
        self.assert_clean(self.title + self.seven + self.eight)

    def test_tracked_after_the_records_came(self) -> None:
        a, b = self.start()
        a.save(self.title + self.eight)
        b.take(a.path)
        b.save(self.title + self.seven)
        self.assert_clean(self.title + self.eight + self.seven)

    def test_earlier_text_gives_way(self) -> None:
        for self.file in ("day.md", "day.json"):
            a, b = self.start()
            for text in (pretty(k=0), pretty(gone=1, k=1), pretty(k=2)):
                a.save(text)
            blame = a.strata("blame", self.file, "--json")
            b.save(pretty(gone=1, k=1))
            self.assert_clean(pretty(k=2))
            self.assertEqual(a.strata("blame", self.file, "--json"), blame)

    def test_long_texts_with_the_same_start(self) -> None:
        start, end = ("".join(f"- {word} {n}\n" for n in range(2000)) for word in ("start", "end"))
        self.merge(None, start + "- a\n" + end, start + "- b\n" + end)
        self.assertEqual(self.all[0].text(), start + "- a\n- b\n" + end)
        self.all[0].resolve("--take", "latest")
        self.assert_clean(start + "- a\n- b\n" + end)

    def test_edits_during_the_join(self) -> None:
        a, b = self.start()
        a.save(self.title + self.seven)
        b.save(self.title + self.eight)
        b.take(a.path)
        a.save(a.text().replace("paid", "void"))
        b.save(b.text() + "- filed\n")
        self.assert_clean(self.title + self.seven.replace("paid", "void") + self.eight + "- filed\n")

    def test_driver(self) -> None:
        a, _ = self.start(self.title)
        for base in ("", self.title):
            merged = a.merge_driver(base, self.title + self.seven, self.title + self.eight)
            self.assertEqual(merged, self.title + self.seven + self.eight)


class Headings(Replicas):
    file = "MEMORY.md"
    fine, never, line = "## Fine\n- read\n- search\n- ask\n", "## Never\n- push\n", "- delete\n"

    def test_line_follows_its_section(self) -> None:
        self.merge(self.fine + self.never, self.never + self.fine, self.fine + self.never + self.line)
        self.assert_clean(self.never + self.line + self.fine)

    def test_renamed_heading_is_listed_once(self) -> None:
        self.merge(self.never, "## Fine\n- push\n", self.never + self.line)
        self.assertEqual(self.all[0].text(), "## Fine\n- push\n## Never\n- delete\n")
        self.assertEqual(len(self.all[0].pending()), 1)
        self.all[0].resolve("--take", "1")
        self.assert_clean("## Fine\n- push\n- delete\n")

    def test_entry_that_replaces_another_stays_whole(self) -> None:
        entry = "## Invoice 8\n\n- late\n- paid\n"
        self.merge("## Invoice 7\n\n- paid\n", "## Invoice 7\n\n- checked\n- paid\n", entry)
        self.assertIn(entry, self.converge())

    def test_base_has_the_repair_of_some_saves(self) -> None:
        added = ["- first\n- paper\n- disk\n", "- first\n- paper\n  - by Ida\n"]
        for texts in (added, added[::-1]):
            a, b, c = self.start("- first\n- paper\n", "abc")
            for replica, text in zip(self.all, [*texts, "- zero\n- first\n- paper\n"]):
                replica.save(text)
            for receiver, sender in ((a, b), (a, c), (b, a)):
                receiver.take(sender.path)
            for replica, old, new in ((a, "Ida", "Olaf"), (b, "zero", "null")):
                replica.strata("track", "--seen", self.file)
                replica.save(replica.text().replace(old, new))
            self.assert_clean("- null\n- first\n- paper\n  - by Olaf\n- disk\n")

    def test_stays_settled(self) -> None:
        a, b = self.start(self.never)
        a.save("## Fine\n- push\n")
        b.save(self.never + self.line)
        self.cross()
        a.resolve("--take", "3")
        self.assert_clean("## Fine\n- push\n## Never\n- delete\n")

    def test_sequential_edits_open_nothing(self) -> None:
        a, b = self.start(self.never)
        a.save(self.never + self.fine)
        b.take(a.path)
        b.save(b.text() + self.line)
        self.assert_clean(self.never + self.fine + self.line)

    def test_stale_writer(self) -> None:
        a, _ = self.start(self.never)
        a.strata("track", "--seen", self.file, "--agent", "slow")
        a.save(self.never + self.fine)
        a.write(self.never + self.line)
        a.strata("status", "--agent", "slow")
        self.assert_clean(self.never + self.line + self.fine)

    def test_line_that_a_guess_keeps(self) -> None:
        a, b = self.start(self.never)
        b.save(self.never + self.line)
        a.take(b.path)
        a.save("## Fine\n- push\n")
        self.assertEqual(a.text(), "## Fine\n- push\n## Never\n- delete\n")
        self.assertEqual(len(a.pending()), 1)

    def test_equal_line_of_another_entry(self) -> None:
        a, b = self.start("# Invoices\n")
        a.run("git", "init", "--bare", "../hub")
        for replica in (a, b):
            replica.run("git", "remote", "add", "origin", "../hub")
            replica.strata("sync", "origin", "--git-records", "--yes")
            replica.write(f"# Invoices\n\n## Invoice {replica.path.name}\n- paid\n")
        a.strata("sync")
        b.commit()
        b.run("git", "fetch")
        self.assertEqual(self.converge().count("- paid"), 2)


class RandomHistories(Replicas):
    """Three replicas edit, and receive each other's records late. Each checks that its own changes stay."""

    def turns(self, seed: int) -> Any:
        rng = random.Random(seed)
        sent: list[tuple[Replica, Path]] = []
        for step in range(1, 40):
            replica = rng.choice(self.all)
            others = [path for sender, path in sent[-6:] if sender != replica]
            if others and rng.random() < 0.6:
                replica.take(rng.choice(others))
            else:
                yield replica, step, rng
            sent.append((replica, replica.frozen()))

    def test_json(self) -> None:
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                self.json_history(seed)

    def json_history(self, seed: int) -> None:
        indent = 2 if seed % 2 else None
        own: dict[str, dict[str, int]] = {name: {} for name in "abc"}
        log = []
        self.start(json.dumps({**own, "log": [], "at": 0}, indent=indent), "abc")
        for replica, step, rng in self.turns(seed):
            value, name = replica.value(), replica.path.name
            self.assertEqual(value[name], own[name])
            own[name][rng.choice("xyz")] = step
            own[name].pop(rng.choice("uvwxyz"), None)
            log.append(step)
            value |= {name: own[name], "log": [*value["log"], step], "at": step}
            replica.save(json.dumps(value, indent=indent))
        self.converge()
        value = self.all[0].value()
        self.assertEqual(value | {"log": sorted(value["log"])}, {**own, "log": log, "at": log[-1]})
        self.assertLessEqual({entry["attribute"] for entry in self.all[0].pending()}, {"json:/at"})

    def test_first_texts(self) -> None:
        self.file = "day.md"
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                self.notes_history(seed)

    def notes_history(self, seed: int) -> None:
        entries = []
        for replica in self.start(None, "abc"):
            entries.append(f"{replica.path.name}\n- done\n")
            replica.save(f"# Day {seed}\n\n## {entries[-1]}")
        for replica, step, _ in self.turns(seed):
            entries.append(f"{step}\n- item {step}\n- done\n")
            replica.save(f"{replica.text()}\n## {entries[-1]}")
        self.assertCountEqual(self.converge().split("\n## ")[1:], entries)


if __name__ == "__main__":
    unittest.main()
