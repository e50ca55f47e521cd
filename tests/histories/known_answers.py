"""Right answers of a cluster that the soak once took for faults."""

import json
import sys
import tempfile
import unittest
from pathlib import Path
from subprocess import Popen
from unittest.mock import patch

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("soak", "outages")]

import person
from caller import is_explained
from disk import Disk
from outages import start_until
from process import CONFLICT, UNAVAILABLE, UNKNOWN, Answer, Stuck
from recorder import Client, Object, Recording
from world import World


def refusal(status: int, text: str, took_s: float = 0.01) -> Answer:
    return Answer(status, "", text, 0, took_s, False)


class KnownAnswers(unittest.TestCase):
    def setUp(self) -> None:
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.world = World(home, Path("strata"), [Disk(home / "box")])
        self.copy = self.world.decider

    def verdict(self, action: str, answer: Answer) -> str:
        client = Client(Recording(self.world, ["claim"], 0), self.copy, 0, 1)
        with patch.object(self.world, "run", return_value=answer), patch.object(client, "choose", return_value=(action, 1)):
            return client.claim(Object("claim", "1"), 1).verdict

    def test_a_claim_that_was_stopped_for_its_term(self) -> None:
        self.assertEqual(self.verdict("acquire", refusal(CONFLICT, "1 is done already", took_s=4)), "unknown")
        self.assertEqual(self.verdict("acquire", refusal(CONFLICT, "1 is done already")), "no")

    def test_a_second_report_on_a_machine_that_is_cut_off(self) -> None:
        self.assertEqual(self.verdict("finish", refusal(CONFLICT, "1 is reported as done")), "unknown")
        self.assertEqual(self.verdict("finish", refusal(CONFLICT, "1 is done already")), "no")

    def test_a_late_report_overtakes_a_settlement(self) -> None:
        doubts = Answer(0, json.dumps({"data": [{"key": "key-1", "alive": False, "holder": "box-0"}]}), "", 0, 0, False)
        self.world.effects_file.touch()
        for in_cluster in True, False:
            self.world.has_late_entries = in_cluster
            with patch.object(self.world, "run", side_effect=[doubts, refusal(CONFLICT, "it is committed")]):
                person.settle_doubts(self.world, self.copy)
            self.assertEqual(not self.world.journal.faults, in_cluster)

    def test_a_lock_ends_before_its_command_begins(self) -> None:
        ticks = self.world.home / "ticks"
        lost = ["sh", "-c", "exit 113"]
        self.assertRaisesRegex(Stuck, "exit 113,", start_until, self.world, ticks.exists, lambda: Popen(lost))

        self.enterContext(patch.object(self.world, "redaction_held_ledger", return_value=True))
        self.assertRaisesRegex(Stuck, "exit 1,", start_until, self.world, ticks.exists, lambda: Popen("false"))
        commands = iter([lost, ["touch", str(ticks)]])
        self.assertEqual(start_until(self.world, ticks.exists, lambda: Popen(next(commands))).wait(), 0)

    def test_a_long_wait_needs_a_chore_that_held_the_lock(self) -> None:
        def is_excused(verb: str, status: int, text: str) -> bool:
            return is_explained(self.world, self.copy, verb, status, refusal(status, text, took_s=11))

        taken = "the append lock is held by process 7"
        self.assertFalse(is_excused("fact", UNAVAILABLE, taken))

        with patch("time.monotonic", side_effect=[0, 11]), self.copy.chores.running():
            pass
        self.assertTrue(is_excused("fact", UNAVAILABLE, taken))
        self.assertFalse(is_excused("fact", UNAVAILABLE, "the state was removed"))
        self.assertFalse(is_excused("fact", UNKNOWN, taken))
        self.assertFalse(is_excused("sync", UNAVAILABLE, taken))  # that chore is the command itself


if __name__ == "__main__":
    unittest.main(buffer=True)
