"""What Git itself says about the target: each move, who made it, and the tokens of each commit."""

from dataclasses import dataclass
from functools import cache

from land_world import ABSENT, CONTESTED, PRODUCT, TOKEN, World, tokens_in


@dataclass(frozen=True)
class Move:
    number: int
    old: str
    new: str
    who: str

    def __str__(self) -> str:
        return f"move {self.number} ({self.old[:8]} to {self.new[:8]})"


class History:
    def __init__(self, world: World) -> None:
        self.world = world
        self.read = cache(self._read)

        entries = [line.split()[:3] for line in world.reflog.read_text().splitlines()]
        self.tip = self.read("rev-parse", "refs/heads/main").strip()

        # Git writes the reflog first. If it was killed then, the next entry shows that nothing moved.
        self.tips = [""] + [old for old, _, _ in entries[1:]] + [self.tip]  # by the number of moves
        numbered = enumerate(entries[1:], 2)
        moves = (Move(number, old, self.tips[number], who) for number, (old, _, who) in numbered)
        self.moves = [move for move in moves if move.old != move.new]
        self.by_product = [move for move in self.moves if move.who == PRODUCT]

    def _read(self, *args: str) -> str:
        return self.world.read(self.world.keeper, *args)

    def tokens(self, commit: str) -> set[str]:
        return tokens_in(self.read("grep", "-ahoE", TOKEN, commit, "--"))

    def tokens_in_history(self, commit: str) -> set[str]:
        return tokens_in(self.read("log", "--format=", "--text", "-m", "-p", commit, "--"))

    def ever(self, until: int | None = None) -> set[str]:
        """The tokens that the target has had, up to that move."""
        tips = self.tips[1:] if until is None else self.tips[1 : until + 1]
        return {token for tip in tips for token in self.tokens(tip)}

    def added(self, move: Move) -> set[str]:
        return self.tokens(move.new) - self.tokens(move.old)

    def removed(self, move: Move) -> set[str]:
        return self.tokens(move.old) - self.tokens(move.new)

    def contested(self, commit: str) -> dict[str, str]:
        lines = self.read("grep", "-aoE", TOKEN, commit, "--", *CONTESTED).splitlines()
        return dict.fromkeys(CONTESTED, ABSENT) | dict(line.split(":")[1:] for line in lines)

    def commits(self, tip: str) -> set[str]:
        return set(self.read("rev-list", tip, "--").split())

    def brought(self, move: Move) -> set[str]:
        return self.commits(move.new) - self.commits(move.old)

    def tree(self, commit: str) -> str:
        return self.read("rev-parse", f"{commit}^{{tree}}").strip()

    def author(self, commit: str) -> str:
        return self.read("log", "-1", "--format=%an", commit).strip()

    def parents(self, commit: str) -> list[str]:
        return self.read("log", "-1", "--format=%P", commit).split()
