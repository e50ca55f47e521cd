#!/usr/bin/env python3
"""The experiment's checker counts each planted failure, and nothing else. $STRATA is the program."""
import unittest

import trial
from tally import FAILURES, Call, tally


def failures(*calls: Call, notes: str = "", status: str = "", effects: str = "") -> dict[str, float]:
    counts = tally(list(calls), dict.fromkeys(notes, "text"), {"a": status}, list(effects))
    return {name: counts[name] for name in FAILURES if counts[name]}


class Checker(unittest.TestCase):
    def test_notes(self) -> None:
        note = Call("a", "note", "n", 1, 2)
        self.assertEqual(failures(note), {"lost": 1})
        self.assertEqual(failures(note, Call("a", "strike", "n", 3, 4), notes="n"), {"brought back": 1})
        for notes in "", "n":
            self.assertEqual(failures(note, Call("a", "strike", "n", 3), notes=notes), {})

    def test_statuses(self) -> None:
        calls = Call("a", "status", "x", 1, 2), Call("a", "status", "y", 3, 4), Call("a", "status", "z", 5)
        self.assertEqual([failures(*calls, status=last) for last in "xyz"], [{"lost": 1}, {}, {}])

    def test_claims(self) -> None:
        first, early, late = (Call("a", "claim", "", at, at + 0.1, ["t"]) for at in (1, 1.5, 3))
        self.assertEqual(failures(first, early), {"taken twice": 1})
        self.assertEqual(failures(first, late), {})
        self.assertEqual(failures(first, Call("a", "finish", "t", 1.2, 1.3), late), {"taken twice": 1})

    def test_reads_and_effects(self) -> None:
        self.assertEqual(failures(Call("a", "read brief", "n", 1, 2, torn=True), effects="kkl"),
                         {"torn": 1, "done twice": 1, "before its cause": 1})

    def test_a_queue_that_moves_is_no_standstill(self) -> None:
        calls = [Call("a", "send", "", began, ended) for began, ended in ((1, 2), (1, 4), (1, 5), (9, 10))]
        self.assertEqual(tally(calls, {}, {}, [])["held up ms"], 2000)

    def test_all_layers_under_kills(self) -> None:
        counts = trial.run(trial.Setting("Strata 1+2+3", agents=8, think_ms=1, kills=1, seed=1))
        self.assertGreater(counts["operations"], 0)
        self.assertEqual([name for name in FAILURES if counts[name]], [])


if __name__ == "__main__":
    unittest.main()
