"""The agents that use commands, and the one of each copy that syncs."""

import blocks
from caller import Caller
from journal import Outcome, numbers_in, tag
from process import DENIED, TIMEOUT, UNKNOWN
from world import FILES

EFFECT = 'echo "$STRATA_OP_KEY $CALL" >>"$EFFECTS"; echo "$CALL"'
PRICE, LIMIT = 3, 10  # of each spend, and of each budget


class Agent(Caller):
    in_doubt: frozenset[str] = frozenset()  # keys that it will ask for once more

    def work(self) -> None:
        strong = 4 if self.world.decides(self.copy) else 0.2
        weights = {
            self.fact: 3,
            self.count: 2,
            self.append: 4,
            self.add: 0.7,
            self.send: 1,
            self.read: 1,
            self.beat: 0.5,
            self.finish: strong,
            self.operate: strong,
            self.spend: strong / 2,
            self.ask_again: strong,
        }
        while not self.world.stop.wait(self.random.uniform(0, 2)):
            # Commands come in bursts, so that those of several agents meet.
            for step in self.random.choices(list(weights), list(weights.values()), k=3):
                with self.copy.gate.shared():
                    step(next(self.world.journal.numbers))

    def fact(self, n: int) -> None:
        entity = f"e{self.random.randrange(40)}"
        self.note(n, "fact", self.call("fact", "set", entity, "a", tag(n)), entity)

    def count(self, n: int) -> None:
        self.note(n, "count", self.call("count", "steps", f"+{n}"), "steps")

    def append(self, n: int) -> None:
        name = self.random.choice(FILES)
        self.note(n, "append", self.call("append", name, "\n".join(blocks.make(n))), name)

    def add(self, n: int) -> None:
        call = self.call("add", tag(n))
        self.note(n, "task", call, str(call.answer.data["seq"]) if call.ok else "")

    def send(self, n: int) -> None:
        to = self.random.choice(self.random.choice(self.world.copies).agents)
        self.note(n, "message", self.call("send", to, tag(n), "--create"), to)

    def read(self, n: int) -> None:
        again = self.copy.unread_again
        call = self.call("inbox", "--ack")
        if messages := [m for m in numbers_in(call.answer.out) if m not in again]:
            self.note(n, "read", call, self.name, messages)

    def beat(self, n: int) -> None:
        self.call("beat", f"at step {n}")

    def finish(self, n: int) -> None:
        claim = self.call("next", "--channel", "default", usual=[TIMEOUT])
        if claim.ok:
            task = str(claim.answer.data["seq"])
            call = self.call("done", task, "--result", tag(n))
            if call.ok and not call.answer.data["accepted"]:
                call.outcome = Outcome.UNKNOWN  # the ledger decides on the report later
            self.note(n, "done", call, task, numbers_in(claim.answer.data["title"]))

    def operate(self, n: int) -> None:
        # The keys move on, so that there are always new ones and ones that have run.
        self.once(n, f"key-{n // 40 + self.random.randrange(6)}")

    def spend(self, n: int) -> None:
        self.with_budget(n, f"key-{self.random.randrange(8)}/purse-{n // 300}")

    def with_budget(self, n: int, key: str) -> None:
        budget = key.partition("/")[2]
        if not budget or self.call("budget", "set", budget, str(LIMIT), "EUR", usual=[DENIED]).ok:
            self.once(n, key)

    def ask_again(self, n: int) -> None:
        """After a forced move, a new key runs only when a person has settled it."""
        if self.in_doubt:
            self.with_budget(n, key := self.random.choice(sorted(self.in_doubt)))
            self.in_doubt -= {key}

    def once(self, n: int, key: str) -> None:
        """A key of the form KEY/BUDGET spends from that budget."""
        env = {"CALL": tag(n), "EFFECTS": str(self.world.effects_file)}
        verb, usual = ["once"], [UNKNOWN]
        if budget := key.partition("/")[2]:
            verb, usual = ["spend", budget, str(PRICE)], [UNKNOWN, DENIED]
        call = self.call(*verb, "--key", key, "--", "sh", "-c", EFFECT, usual=usual, env=env)
        self.note(n, verb[0], call, key, numbers_in(call.answer.out))
        if call.outcome is Outcome.UNKNOWN:
            self.in_doubt |= {key}


class Syncer(Caller):
    def work(self) -> None:
        while not self.world.stop.wait(self.random.uniform(0, 4)):
            with self.copy.gate.shared():
                call = self.call("sync")
                if call.ok:
                    self.copy.synced = call.answer.began
                    self.copy.unread_again = frozenset()
                    self.world.journal.count("sync")
