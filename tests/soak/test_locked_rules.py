"""The rules accept what Strata may do to files under a lock, and catch each breach. The histories are made up."""

import unittest

from locked_rules import History, Holding, faults_at_rest, overruled_files

TWICE, BACK, MISSING = "number twice", "the counter went back", "missing element"


class Rules(unittest.TestCase):
    def setUp(self):
        self.holdings = []

    def hold(self, replica, after, sees, released=True, **warnings):
        """The holders are 1, 2, 3 and so on, and their tokens 10, 20, 30. `after` has written the counter."""
        name = len(self.holdings) + 1
        number = self.holdings[after - 1].number + 1 if after else 1
        self.holdings.append(Holding(name, replica, 10 * name, number, after, frozenset(sees), released, **warnings))

    def expect(self, *kinds, handovers_min=0, other_tokens=()):
        verdict = History(self.holdings[::-1], other_tokens).judge(handovers_min)
        self.assertEqual([kind for kind, _ in verdict.faults], list(kinds), verdict.faults)
        return verdict

    def test_holders_in_turn(self):
        self.hold("a", 0, [])
        self.hold("b", 1, [1])
        self.hold("b", 2, [1, 2])
        self.hold("a", 3, [1, 2, 3])
        self.assertEqual(self.expect(handovers_min=2).excused, 0)
        self.expect("too few handovers to judge", handovers_min=3)

    def test_warned_and_failed_handovers_do_not_count(self):
        self.hold("a", 0, [])
        self.hold("b", 1, [1], released=False, grant_warned=True)
        self.hold("a", 2, [1, 2])
        self.expect("too few handovers to judge", handovers_min=1)

    def test_no_hold_is_excused(self):
        warning = "did not follow: locked/a.txt (on hold), locked/b.txt (on pi: missing), locked/c.txt (not recorded yet)"
        self.assertEqual(overruled_files(warning), ["locked/a.txt", "locked/b.txt"])

    def test_stale_counter(self):
        self.hold("a", 0, [])
        self.hold("b", 0, [1])
        self.expect(TWICE)

    def test_stale_list(self):
        self.hold("a", 0, [])
        self.hold("b", 1, [], released=False)
        self.expect(MISSING)

    def test_a_killed_holder_promises_nothing(self):
        self.hold("a", 0, [], released=False)
        self.hold("b", 0, [])
        self.expect()

    def test_a_killed_holder_excuses_no_other(self):
        self.hold("a", 0, [])
        self.hold("a", 1, [1], released=False)
        self.hold("b", 0, [])
        self.expect(MISSING, TWICE)

    def test_a_late_write_may_win_the_counter(self):
        self.hold("a", 0, [], released=False)
        self.hold("b", 0, [])
        self.hold("b", 2, [2])
        self.hold("c", 1, [1, 2, 3])
        self.assertEqual(self.expect().excused, 1)

        self.hold("b", 1, [1, 2, 3, 4])
        self.expect(TWICE)

    def test_a_late_write_excuses_no_element(self):
        self.hold("a", 0, [], released=False)
        self.hold("b", 0, [])
        self.hold("a", 1, [1])
        self.expect(MISSING)

    def test_a_write_that_was_counted_on_is_not_late(self):
        self.hold("a", 0, [], released=False)
        self.hold("b", 1, [1])
        self.hold("a", 1, [1, 2])
        self.expect(TWICE)

    def test_a_killed_holder_passes_on_no_stale_number(self):
        for last in range(3):
            self.hold("a", last, range(1, last + 1))
        self.hold("b", 0, [1, 2, 3], released=False)
        self.hold("b", 4, [1, 2, 3, 4])
        self.expect(TWICE)

    def test_the_counter_goes_back(self):
        self.holdings.append(Holding(1, "a", 10, 8, 0, frozenset(), True))
        self.hold("b", 0, [1])
        self.expect(BACK)

    def test_a_release_passes_on_what_its_holder_has_read(self):
        self.hold("a", 0, [], released=False)
        self.hold("b", 1, [1])
        self.hold("c", 2, [2])
        self.expect(MISSING)

    def test_a_warned_grant_may_lack_the_writes_of_other_replicas(self):
        self.hold("a", 0, [])
        self.hold("b", 0, [], grant_warned=True)
        self.assertEqual(self.expect().excused, 1)

        self.hold("b", 2, [2])
        self.expect(MISSING)

    def test_a_warned_grant_has_what_its_replica_had(self):
        self.hold("a", 0, [])
        self.hold("b", 1, [1], released=False)
        self.hold("b", 0, [], grant_warned=True)
        self.expect(MISSING, TWICE)

    def test_a_warned_release_excuses_no_stale_read(self):
        self.hold("a", 0, [])
        self.hold("b", 0, [], release_warned=True)
        self.expect(MISSING, TWICE)

    def test_after_a_warned_release_the_next_grant_must_warn(self):
        self.hold("a", 0, [], release_warned=True)
        self.hold("b", 0, [])
        self.expect(MISSING, TWICE)
        self.expect(other_tokens=[15])

    def test_only_the_next_grant_must_warn(self):
        self.hold("a", 0, [], release_warned=True)
        self.hold("b", 0, [], grant_warned=True)
        self.hold("c", 2, [2])
        self.expect()

        self.hold("a", 3, [2, 3])
        self.expect(MISSING)

    def test_at_rest(self):
        self.assertEqual(list(faults_at_rest([1, 2, 3], {1, 3})), [])
        self.assertEqual(list(faults_at_rest([1, 1], {1, 3})), [("element lost for good", "w3w"), ("element twice", "w1w")])


if __name__ == "__main__":
    unittest.main()
