"""The one of each copy that archives its logs, makes backups, and leaks secrets to redact them."""

import tempfile
import time
from pathlib import Path

from caller import Caller
from process import FAILED, UNKNOWN

# They take longer as the state grows. So only the first round waits until each has succeeded.
CHORES = ["archive", "backup", "redaction"]


def secret(number: int) -> str:
    return f"hush-{number:08}-hush"


class Keeper(Caller):
    def work(self) -> None:
        steps = [self.archive, self.back_up, self.redact]
        pause_s = 4.0
        while not self.world.stop.wait(self.random.uniform(0, pause_s)):
            began = time.monotonic()
            for step in self.random.sample(steps, len(steps)):
                step(next(self.world.journal.numbers))
            # These commands read the whole state, which grows.
            if all(self.world.journal.tally[chore] for chore in CHORES):
                pause_s = 20 * (time.monotonic() - began)

    def archive(self, n: int) -> None:
        with self.copy.gate.shared():
            age = self.random.choice(["1s", "20s"])
            self.note(n, "archive", self.call("archive", "--older-than", age), age)

    def back_up(self, n: int) -> None:
        """While agents work. The backup has to restore, with the last write before it."""
        world, mark = self.world, ("backups", f"a{n}")
        with tempfile.TemporaryDirectory(dir=world.home) as place, self.copy.gate.shared():
            file = f"{place}/backup.tar.gz"
            if self.call("fact", "set", *mark, "begun").ok and self.call("backup", file).ok:
                world.ask(Path(place), "restore", file, "--offline")
                world.ask(Path(place), "fact", "get", *mark)
                world.journal.count("backup")

    def redact(self, n: int) -> None:
        with self.copy.gate.shared():
            self.call("fact", "set", "leak", f"a{n}", f"the key is {secret(n)}")
            self.call("once", "--key", f"leak-{n}", "--", "echo", secret(n), usual=[UNKNOWN])
        self.world.stop.wait(self.random.uniform(0, 3))  # it spreads
        with self.copy.gate.shared():
            if self.call("fact", "get", "leak", f"a{n}", usual=[FAILED]).ok:
                self.note(n, "redaction", self.call("redact", secret(n), "--yes"), secret(n))
