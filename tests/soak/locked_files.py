"""Agents on several replicas change a counter file and a list file under one lock. locked_rules.py judges them.

Each holder also does what would look like an accident without the lock: it sets a flag back, restores a file with
its old time, or drains a folder.

`strata lock` exits with 0 even if its release fails, and `lock release` does so after the lease has expired.
So a holder counts as having released only if the ledger says so too.
"""

import re
from dataclasses import replace
from typing import Callable

import counted_numbers
from caller import TOO_SLOW, Caller
from journal import TAG, numbers_in, say, tag
from locked_rules import History, Holding, faults_at_rest, overruled_files
from process import CONFLICT, Answer
from world import Copy, World

LOCK = "locked-files"
FOLDER = "locked"
COUNTER, LIST = f"{FOLDER}/counter.txt", f"{FOLDER}/list.md"
PATHS = COUNTER, LIST, counted_numbers.PATH
FLAG, SETTINGS, OUTBOX = f"{FOLDER}/flag.txt", f"{FOLDER}/settings.txt", f"{FOLDER}/outbox"
WARNING = "did not follow"
HANDOVERS_MIN = 3  # for each whole round

BEGINS = "the holder begins"  # a warning before this is from the grant
CANNOT_WRITE = 9
# A conflict may leave several lines in the counter; the highest counts. The rename keeps a kill from emptying it.
# The holder reports before it writes, so each line has a known writer. In the pause, a service may send half the work.
SCRIPT = f"""
echo {BEGINS} >&2
last=-1
while read -r number writer; do
    [ "$number" -le "$last" ] || last=$number source=$writer
done <{COUNTER}
list=$(cat {LIST})
echo "token $STRATA_FENCE read $last from $source and $list end"

echo "$((last + 1)) $HOLDER" >../counter.new && mv ../counter.new {COUNTER} || exit {CANNOT_WRITE}
sleep 0.05
echo "- $HOLDER" >>{LIST} || exit {CANNOT_WRITE}

case $((last % 6)) in
0) cp -p {SETTINGS} ../settings.old && echo "trial $last" >../settings.new && mv ../settings.new {SETTINGS} ;;
1 | 2) [ ! -e ../settings.old ] || cp -p ../settings.old {SETTINGS} ;;
3) mkdir -p {OUTBOX} && for mail in $(seq 12); do echo "mail $mail" >{OUTBOX}/$mail.txt; done ;;
4) rm -f {OUTBOX}/*.txt ;;
esac
if grep -qx on {FLAG}; then echo off; else echo on; fi >../flag.new && mv ../flag.new {FLAG} || exit {CANNOT_WRITE}
"""
REPORT = re.compile(rf"token (\d+) read (\d+) from {TAG} and (.*) end\n", re.S)


def create(copy: Copy) -> None:
    (copy.root / FOLDER).mkdir()
    (copy.root / COUNTER).write_text(f"0 {tag(0)}\n")
    (copy.root / counted_numbers.PATH).write_text("0\n")
    (copy.root / LIST).write_text("# Holders\n")
    (copy.root / FLAG).write_text("off\n")
    (copy.root / SETTINGS).write_text("stable\n")


class LockedFiles:
    """Each round begins with equal replicas, so it has a history of its own."""

    def __init__(self, world: World, lease_s: float, pause_s: float) -> None:
        self.world = world
        self.lease_s = lease_s
        self.pause_s = pause_s
        self.holdings: list[Holding] = []  # of this round; `released` is still the holder's belief
        self._released: set[int] = set()  # in all rounds
        self._handovers_min = 0
        self.numbers = counted_numbers.CountedNumbers(world, lease_s)

    def actor(self, copy: Copy, seed: float) -> Callable[[], None]:
        return Holder(self, copy, seed).work

    def await_handovers(self) -> None:
        """While the actors work. It waits for a spare one, because the ledger may deny a release."""
        self._handovers_min = HANDOVERS_MIN
        self.world.wait_for("the lock passes between replicas", lambda: History(self.holdings[:]).handovers > HANDOVERS_MIN)

    def check(self) -> None:
        """Call it after the replicas have exchanged their records, and before `archive --drop`."""
        world = self.world
        commands = world.ask(world.copies[-1].root, "log", "--ops", "--limit=0")["commands"]
        done = [command for command in commands if command["key"] == LOCK and command["verdict"] == "done"]
        releases = {command["token"] for command in done if command["command"] == "lease-release"}
        holdings = [replace(one, released=one.released and one.token in releases) for one in self.holdings]
        released = {holding.name for holding in holdings if holding.released}
        self._released |= released

        verdict = History(holdings, [command["token"] for command in done]).judge(self._handovers_min)
        for kind, detail in verdict.faults:
            world.journal.fault(kind, detail)
        for copy in world.copies:
            for kind, detail in faults_at_rest(numbers_in((copy.root / LIST).read_text()), self._released):
                world.journal.fault(kind, f"{detail} on {copy.name}")

        say(
            f"files under a lock: holders {len(holdings)}, released {len(released)}, handovers {verdict.handovers}, "
            f"warned grants {sum(one.grant_warned for one in holdings)}, "
            f"warned releases {sum(one.release_warned for one in holdings)}, excused numbers {verdict.excused}"
        )
        self.holdings, self._handovers_min = [], 0
        self.numbers.check()


class Holder(Caller):
    def __init__(self, files: LockedFiles, copy: Copy, seed: float) -> None:
        super().__init__(files.world, copy, copy.root, f"{copy.name}-holder", seed)
        self.files = files
        self.lease = [f"--{option}={files.lease_s * 1000:.0f}ms" for option in ("ttl", "wait")]

    def work(self) -> None:
        ways = (self.wrap, self.acquire_and_release, self.die_before_release)
        while not self.world.stop.wait(self.random.uniform(0, self.files.pause_s)):
            hold = self.random.choices(ways, weights=(6, 3, 1))[0]
            with self.copy.gate.shared():
                hold(next(self.world.journal.numbers))
            with self.copy.gate.shared():
                self.files.numbers.take_turn(self)

    def wrap(self, name: int) -> None:
        usual = (CONFLICT, CANNOT_WRITE, *TOO_SLOW)
        call = self.call("lock", LOCK, *self.lease, "--", "sh", "-c", SCRIPT, usual=usual, env={"HOLDER": tag(name)})
        at_grant, _, at_release = call.answer.err.partition(BEGINS)
        self.add(name, call.answer, call.ok, at_grant, at_release)

    def acquire_and_release(self, name: int) -> None:
        grant = self.call("lock", "acquire", LOCK, *self.lease, usual=TOO_SLOW)
        if not grant.ok:
            return

        token = str(grant.answer.data["token"])
        script = self.world.run(self.tree, "sh", "-c", SCRIPT, env={"HOLDER": tag(name), "STRATA_FENCE": token})
        release = self.call("lock", "release", LOCK, "--token", token, usual=(CONFLICT, *TOO_SLOW))
        self.add(name, script, script.status == 0 and release.ok, grant.answer.err, release.answer.err)

    def die_before_release(self, name: int) -> None:
        """Few of the random kills fall between a write and its release."""
        lock = (self.world.strata, "--agent", self.name, "lock", LOCK, *self.lease)
        command = ("sh", "-c", 'export LOCK_PID=$$; exec "$@"', "-", *lock, "--", "sh", "-c", SCRIPT + 'kill -9 "$LOCK_PID"')
        answer = self.world.run(self.tree, *command, env={"HOLDER": tag(name)})
        self.add(name, answer, False, answer.err.partition(BEGINS)[0], "")

    def add(self, name: int, script: Answer, released: bool, at_grant: str, at_release: str) -> None:
        journal = self.world.journal
        if script.status == CANNOT_WRITE and not self.copy.full.since(script.began):
            journal.fault("a holder cannot write", f"{tag(name)} on {self.copy.name}: {script.err}")

        for path in overruled_files(at_grant + at_release):
            journal.fault("a holder was overruled", f"{tag(name)} on {self.copy.name}: {path}")

        report = REPORT.match(script.out)
        if not report:
            if script.status == 0:
                journal.fault("a holder cannot read", f"{tag(name)} on {self.copy.name}: {script.out[:200]} {script.err}")
            return

        token, last, source = map(int, report.groups()[:3])
        elements = frozenset(numbers_in(report[4]))
        warnings = WARNING in at_grant, WARNING in at_release
        holding = Holding(name, self.copy.name, token, last + 1, source, elements, released, *warnings)
        self.files.holdings.append(holding)
        self.world.trace(f"{holding} took {holding.number} after {tag(source)}, and saw {len(elements)} elements")
