"""The agents that edit files. They make only edits whose outcome docs/reference/file-edits.md promises.

So a copy has one edit under way at a time, and an editor either saves before the file changes,
or says with `track --seen` which text it has read.
"""

import errno
import time
from pathlib import Path

import blocks
from caller import Call, Caller
from journal import numbers_in, tag
from process import HANG_S, Stuck
from world import FILES

BLOCKS_MAX = 200  # a removal cuts a longer file down to this
BUSY_MARKS = (".git/strata/views/busy", ".git/worktrees/*/strata-views/busy")  # an unfinished update leaves one


class Editor(Caller):
    def work(self) -> None:
        steps = [self.insert, self.insert, self.remove, self.remove, self.rewrite, self.queue]
        while not self.world.stop.wait(self.random.uniform(0, 3)):
            with self.copy.editing:
                began = time.monotonic()
                try:
                    path = self.tree / self.random.choice(FILES)
                    # A restored state may not know what the file had, and so what is removed.
                    only_add = self.tree in self.copy.just_restored
                    step = self.insert if only_add else self.random.choice(steps)
                    step(next(self.world.journal.numbers), path)
                    self.copy.just_restored.discard(self.tree)
                except OSError as error:
                    if error.errno != errno.ENOSPC or not self.copy.full.since(began):
                        raise

    def insert(self, n: int, path: Path) -> None:
        with self.copy.gate.alone():
            text = self.read(path)
            text.insert(self.random.randint(1, len(text)), blocks.make(n))
            self.save(path, blocks.join(text), f"adds {tag(n)}")
        self.note(n, "insertion", insist(self, "view", "render"), path.name)

    def remove(self, n: int, path: Path) -> None:
        with self.copy.gate.alone():
            # Strata cannot tell whether a killed update has written its new lines, so it would keep them.
            if any(any(self.copy.root.glob(mark)) for mark in BUSY_MARKS):
                insist(self, "view", "render")
            text = self.read(path)
            gone = self.cut(text)
            self.save(path, blocks.join(text), f"removes {[*map(tag, gone)]}")
        self.note(n, "removal", insist(self, "view", "render"), path.name, gone)

    def rewrite(self, n: int, path: Path) -> None:
        """Adds and removes lines in a text that grows old meanwhile."""
        hook = Caller(self.world, self.copy, self.tree, self.name + "-hook", self.random.random())
        with self.copy.gate.alone():
            insist(hook, "track", "--seen", path.name)
            text = self.read(path)
        time.sleep(self.random.uniform(0, 1))
        gone = self.cut(text)
        text.insert(self.random.randint(1, len(text)), blocks.make(n))
        with self.copy.gate.alone():
            self.save(path, blocks.join(text), f"adds {tag(n)}, removes {[*map(tag, gone)]}")
            self.note(n, "rewrite", insist(hook, "view", "render"), path.name, gone)

    def queue(self, n: int, _: Path) -> None:
        path, end = self.tree / "QUEUE.md", "<!-- strata:end"
        with self.copy.gate.alone():
            text = path.read_text().replace(end, f"- [ ] {tag(n)}\n{end}")
            self.save(path, text, f"adds {tag(n)}")
        self.note(n, "queued", insist(self, "view", "render"), path.name)

    def cut(self, text: list[list[str]]) -> list[int]:
        """Takes blocks out, and returns their numbers."""
        count = min(len(text) - 1, max(1, len(text) - BLOCKS_MAX))
        gone = [text.pop(self.random.randrange(1, len(text))) for _ in range(count)]
        return sorted(set(numbers_in(blocks.join(gone))))

    def read(self, path: Path) -> list[list[str]]:
        text = path.read_text()
        blocks.check(self.world.journal, path.name, text)
        return blocks.split(text)

    def save(self, path: Path, text: str, what: str) -> None:
        aside = path.with_suffix(".tmp")
        aside.write_text(text)
        aside.replace(path)
        self.world.trace(f"{path.relative_to(self.world.home)}: an editor {what}")


def insist(caller: Caller, *args: str) -> Call:
    """Repeats a command until it succeeds without a warning."""
    deadline = time.monotonic() + HANG_S
    while time.monotonic() < deadline:
        with caller.copy.gate.shared():
            call = caller.call(*args)
        if call.ok and '"warning"' not in call.answer.err:
            return call
        time.sleep(0.2)
    raise Stuck(f"{args} never succeeds on {caller.copy.name}: {call.answer.err}")
