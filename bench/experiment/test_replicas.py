#!/usr/bin/env python3
"""The checker for several machines catches failures that are planted in a journal or in an arm. $STRATA is the program."""
import contextlib
import io
import math
import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import five_failures
import replica_trial
from replica_arms import NOTES, Files, Layer3
from replica_fleet import Fleet
from replica_tally import Event, tally, wait_s


def failures(counts: dict[str, int]) -> dict[str, int]:
    return {name: counts[name] for name in five_failures.FAILURES if counts[name]}


def judge(*events: str, effects: str = "") -> dict[str, int]:
    pairs = (event.split(":") for event in events)
    return failures(tally([Event(kind, subject) for kind, subject in pairs], list(effects)))


class Journals(unittest.TestCase):
    def test_a_line_must_be_whole_on_every_machine(self) -> None:
        self.assertEqual(judge("wrote:a", "final notes:a\nb", "final notes:b\na"), {})
        self.assertEqual(judge("wrote:a", "final notes:a", "final notes:ab"), {"lost": 1})
        self.assertEqual(judge("wrote:a"), {"lost": 1})

    def test_tasks(self) -> None:
        self.assertEqual(judge("began:t", "did:1", "did:2", "finished:t"), {})
        self.assertEqual(judge("began:t", "did:1", "did:1"), {"redone": 1, "unfinished": 1})

    def test_effects(self) -> None:
        self.assertEqual(judge("wanted:k", "wanted:k", effects="k"), {})
        self.assertEqual(judge("wanted:k", "wanted:l", "served:l", effects="kkk"), {"duplicated": 1, "never run": 1})

    def test_reads_and_refusals(self) -> None:
        self.assertEqual(judge("found:a", "missed:b", "served:k", "refused:k"), {"stale": 1, "refused": 1})

    def test_an_outage_lasts_until_an_effect_arrives(self) -> None:
        events = [Event("wanted", "k", 1), Event("served", "k", 2), Event("wanted", "l", 3), Event("served", "l", 5)]
        self.assertEqual([wait_s(events, list(effects)) for effects in ("kl", "l", "")], [1, 4, math.inf])


class Defective(Layer3):
    """It acknowledges notes and checkpoints without keeping them, and its messages and effects bypass Strata."""

    def add_note(self, text_read: str, line: str) -> None:
        self.write(NOTES, text_read)

    def checkpoint(self, task: str, agent: str, steps: int) -> None:
        pass

    def send(self, recipient: str, text: str) -> None:
        Files.send(self, recipient, text)

    def inbox(self) -> list[str]:
        return Files.inbox(self)

    def once(self, key: str, command: list[str]) -> None:
        self.run(*command)


class Runs(unittest.TestCase):
    def setUp(self) -> None:
        self.site = Path(self.enterContext(tempfile.TemporaryDirectory()))
        os.environ["STRATA"] = os.path.abspath(os.environ["STRATA"])

    def test_a_seed_repeats_its_run(self) -> None:
        self.assertEqual(replica_trial.run(Files, seed=1), replica_trial.run(Files, seed=1))

    def test_a_schedule_finds_planted_defects_and_no_others(self) -> None:
        self.assertEqual(set(failures(replica_trial.run(Layer3, seed=1, rounds=6))), {"refused"})
        self.assertEqual(set(failures(replica_trial.run(Defective, seed=1, rounds=6))) - {"refused"}, {"lost", "redone", "duplicated"})

    def test_a_partial_sync_withholds_records(self) -> None:
        fleet = Fleet(Defective, self.site)
        five_failures.stale_read(fleet)
        self.assertEqual(failures(tally(*fleet.take_observations())), {"stale": 1})

    def test_the_demo_fails_if_strata_acts_like_plain_files(self) -> None:
        with mock.patch("five_failures.Strata", Files), contextlib.redirect_stdout(io.StringIO()) as output:
            self.assertEqual(five_failures.main(Path(os.environ["STRATA"]), self.site), 1)
        self.assertEqual(output.getvalue().count("FAILED"), len(five_failures.SCENES))


if __name__ == "__main__":
    unittest.main()
