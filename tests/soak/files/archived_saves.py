"""Three replicas add and remove lines of one file, archive their logs, and sometimes have a wrong clock.

An archive drops what each save had seen, so a merge has to guess that. No guess may lose a line, double one or bring
a removed one back. One command runs at a time, so a seed repeats its steps.
"""

import argparse
import itertools
import random
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

import process

FILE, HEADING = "notes.md", "# Shared"
STEP_COUNT = 60
SHIFTS_S = (3600, -3600, 40 * 86400, -40 * 86400)


class Replica:
    def __init__(self, program: Path, path: Path, preload: Path) -> None:
        self.program, self.path = program, path
        self.env = {**process.environment(path.parent), "LD_PRELOAD": str(preload)}
        subprocess.run(["git", "init", "-q", "--template=", path], env=self.env, check=True, stderr=subprocess.DEVNULL)
        self.strata("init", "--name", path.name)
        (path / FILE).write_text(HEADING + "\n")
        self.strata("track", FILE)

    def strata(self, *words: str, shift_s: int = 0) -> None:
        env = {**self.env, "SOAK_CLOCK_S": str(shift_s)}
        done = subprocess.run([self.program, *words], cwd=self.path, env=env, capture_output=True, check=False)
        assert done.returncode == 0, (words, done.stderr)

    def lines(self) -> list[str]:
        heading, *lines = (self.path / FILE).read_text().splitlines()
        assert heading == HEADING, f"{self.path.name} has {heading!r} above the heading"
        return lines

    def save(self, lines: list[str], shift_s: int) -> None:
        self.strata("track", "--seen", FILE)
        (self.path / FILE).write_text("\n".join([HEADING, *lines, ""]))
        self.strata("view", "render", shift_s=shift_s)

    def receive(self, other: "Replica") -> None:
        self.strata("merge-state", "--adopt", str(other.path))


def play(replicas: list[Replica], chance: random.Random) -> set[str]:
    """Returns the lines that were added and not removed."""
    kept = set()
    for number in range(STEP_COUNT):
        replica, other = chance.sample(replicas, 2)
        step = chance.choices(["append", "insert", "remove", "archive", "receive"], [5, 2, 2, 2, 9])[0]
        shift_s = chance.choice(SHIFTS_S) if chance.random() < 0.2 else 0
        line, lines = f"- line {number}", replica.lines()

        if step == "append":
            replica.strata("append", FILE, line, shift_s=shift_s)
            kept.add(line)
        elif step == "insert":
            lines.insert(chance.randint(0, len(lines)), line)
            replica.save(lines, shift_s)
            kept.add(line)
        elif step == "remove" and lines:
            kept.discard(lines.pop(chance.randrange(len(lines))))
            replica.save(lines, shift_s)
        elif step == "archive":
            replica.strata("archive", "--older-than", "0")
        else:
            replica.receive(other)
    return kept


def check(replicas: list[Replica], kept: set[str]) -> None:
    for replica, other in 3 * [*itertools.permutations(replicas, 2)]:
        replica.receive(other)

    lines = replicas[0].lines()
    assert all(replica.lines() == lines for replica in replicas), "the files differ"
    assert not kept - set(lines), f"lost: {kept - set(lines)}"
    assert not set(lines) - kept, f"back: {set(lines) - kept}"
    assert len(lines) == len(kept), f"twice: {lines}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("--seed", type=int, default=1, help="the first one")
    parser.add_argument("--seeds", type=int, default=8)
    args = parser.parse_args()

    has_failed = False
    with tempfile.TemporaryDirectory() as home:
        preload = process.make_preload(Path(home))
        for seed in range(args.seed, args.seed + args.seeds):
            replicas = [Replica(args.strata.resolve(), Path(home, str(seed), name), preload) for name in "xyz"]
            try:
                check(replicas, play(replicas, random.Random(seed)))
            except AssertionError as fault:
                print(f"seed {seed}: {fault}", flush=True)
                has_failed = True
    sys.exit(has_failed)


if __name__ == "__main__":
    main()
