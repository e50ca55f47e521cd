"""The one of each copy that archives its logs, and leaks secrets to redact them."""

from caller import Caller
from process import UNKNOWN

CHORES = ["archive", "redaction"]


def secret(number: int) -> str:
    return f"hush-{number:08}-hush"


class Keeper(Caller):
    def work(self) -> None:
        steps = [self.archive, self.redact]
        pause_s = 4
        while not self.world.stop.wait(self.random.uniform(0, pause_s)):
            for step in self.random.sample(steps, len(steps)):
                step(next(self.world.journal.numbers))
            pause_s *= 3  # these commands read the whole state, which grows

    def archive(self, n: int) -> None:
        with self.copy.gate.shared():
            age = self.random.choice(["1s", "20s"])
            self.note(n, "archive", self.call("archive", "--older-than", age), age)

    def redact(self, n: int) -> None:
        with self.copy.gate.shared():
            self.call("fact", "set", "leak", f"a{n}", f"the key is {secret(n)}")
            self.call("once", "--key", f"leak-{n}", "--", "echo", secret(n), usual=[UNKNOWN])
        self.world.stop.wait(self.random.uniform(0, 3))  # it spreads
        with self.copy.gate.shared():
            self.note(n, "redaction", self.call("redact", secret(n), "--yes"), secret(n))
