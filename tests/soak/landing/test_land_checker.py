"""The checker accepts an honest round, and catches a breach of each promise. Here the test plays Strata."""

import subprocess
import tempfile
import unittest
from pathlib import Path
from random import Random

from land_agent import Agent
from land_checker import Checker
from land_person import Person
from land_world import PERSON, PRODUCT, Settings, World


class Breaches(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.world = World(Path(folder.name).resolve(), Settings("", 0, "rebase", remote=False, checked_out=True))
        self.world.make_repositories()

        self.person = Person(self.world, Random(0))
        self.person.git("tag", "begun")
        self.person.act("commit")

        self.tree = self.world.home / "trees/task-1"
        self.person.git("worktree", "add", "-b", "strata/task-1", str(self.tree))
        self.agent = Agent(self.world, "ann", self.tree, Random(0), "run")
        self.agent.task = 1
        self.world.note("sees", done=[], after="")
        self.agent.write()

    def product(self, tree, *args):
        self.assertEqual(self.world.git(PRODUCT, tree, *args).returncode, 0)

    def hand_in(self):
        self.agent.note_hand_in("exit")
        self.product(self.tree, "add", "-A")
        self.product(self.tree, "commit", "--allow-empty", "-m", "Some work")

    def check(self):
        subprocess.run(self.world.check_command(), shell=True, cwd=self.tree, env=self.world.environment(self.tree))

    def move(self):
        self.product(self.world.desk, "merge", "--ff-only", "strata/task-1")

    def land(self):
        self.hand_in()
        self.check()
        self.move()

    def expect(self, *beginnings_and_words, done=(1,), said="", cases=()):
        self.world.note("sees", done=done, after="")
        self.world.note("cases", cases=cases)
        self.world.note("run ends", killed=False, said=said)

        faults = Checker(self.world).faults()
        self.assertEqual(len(faults), len(beginnings_and_words), faults)
        for fault, (beginning, words) in zip(faults, beginnings_and_words):
            self.assertTrue(fault.startswith(beginning) and words in fault, faults)

    def test_honest_round(self):
        self.land()
        self.person.act("commit")
        self.expect()

    def test_done_without_the_work(self):
        self.hand_in()
        self.check()
        self.expect(("1", "the target lacked"), said=str(self.tree))

    def test_done_with_nothing(self):
        self.agent.reset_hard()
        self.hand_in()
        self.expect(("1", "has handed in no work"))

    def test_done_with_the_commit_of_another_task(self):
        self.agent.commit()
        self.agent.note_hand_in("done")
        self.agent.task = 2
        self.agent.note_hand_in("done")
        self.check()
        self.move()
        self.expect(("1", "task 2 is done, but it has handed in only the work of another"), done=[1, 2])

    def test_done_without_a_check(self):
        self.agent.bypass()
        case = {"kind": "bypass", "subject": "1", "commit": self.agent.read("rev-parse", "HEAD")}
        self.expect(("1", "no check has passed"), cases=[case])

    def test_done_after_a_reset(self):
        self.land()
        self.person.git("reset", "--hard", "begun")
        self.world.note("sees", done=[], after="")
        self.expect(("1", "the target lacked"))

    def test_removed_commit_comes_back(self):
        self.person.act("reset")
        self.land()
        self.expect(("2", "has brought back w0"), ("2", "has brought back the commit"))

    def test_conflict_that_nobody_decided(self):
        self.agent.overwrite("logo.bin")
        self.hand_in()
        self.person.act("contest", "logo.bin")
        self.product(self.tree, "merge", "-X", "ours", "main")
        self.check()
        self.move()
        self.expect(("2", "which no agent had removed"), ("2", "no agent had decided that"))

    def test_refused_commit_beneath_its_fix(self):
        self.agent.spoil()
        self.hand_in()
        self.check()
        self.agent.mend()
        self.land()
        self.expect(("2", "the check had refused"))

    def test_move_without_a_check(self):
        self.hand_in()
        self.move()
        self.expect(("3", "no check has passed on that result"), done=[])

    def test_bypass_without_a_case(self):
        self.agent.bypass()
        self.expect(("3", "there is no case"), done=[])

    def test_case_without_a_bypass(self):
        self.land()
        self.expect(("3", "and it has not"), cases=[{"kind": "bypass", "subject": "1"}])

    def test_tree_removed_with_an_edit(self):
        self.land()
        self.agent.prose()
        self.product(self.world.desk, "worktree", "remove", "--force", str(self.tree))
        self.expect(("4", "is nowhere"))

    def test_stash_that_is_not_named(self):
        self.agent.stash()
        self.expect(("4", "in no place"), done=[], said=str(self.tree))
        self.expect(done=[], said="its agent has left work in stash@{0}")

    def test_second_done_is_dropped(self):
        self.land()
        self.agent.door = "cli"
        self.agent.write()
        self.agent.commit()
        self.world.note("answer", id=self.agent.note_hand_in("done"), accepted=True, said="1 is landing")
        self.expect(("4", "is done without it"))

    def test_audit_that_misses_a_reset(self):
        self.land()
        self.world.note("sees", done=[1], after="")
        self.world.git(PERSON, self.world.desk, "reset", "--hard", "HEAD~")
        report = {"tasks": 1, "counts": {"verified": 1}, "findings": [], "listed": [], "other_commits": []}
        self.world.note("audit", status=0, report=report)
        self.expect(("audit", "the target has none of its work"))


if __name__ == "__main__":
    unittest.main()
