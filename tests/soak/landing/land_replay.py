"""Lands consecutive commits of a repository as tasks, undoes some at random, and compares each tree with plain Git's.

Nothing of the repository is built or run.
"""

import argparse
import random
import shutil
import sys
import tempfile
from collections import Counter
from pathlib import Path

from land_world import PERSON, Settings, Stuck, World

BATCH = 20  # tasks of one run


class Replay:
    def __init__(self, world: World, source: Path) -> None:
        self.world, self.source = world, source
        self.project, self.plain = world.home / "project", world.home / "plain"
        self.originals: dict[int, str] = {}  # the commit that each task repeats

    def tree(self, repository: Path, commit: str) -> str:
        return self.world.read(repository, "rev-parse", f"{commit}^{{tree}}").strip()

    def set_up(self, start: str) -> None:
        world = self.world
        world.make_repositories()
        for clone in (self.project, self.plain):
            world.git(PERSON, world.home, "clone", "--template=", str(self.source), clone.name)
            world.git(PERSON, clone, "remote", "remove", "origin")
        world.git(PERSON, self.project, "switch", "-C", "main", start)
        world.must("setup", self.project, "init")
        world.git(PERSON, self.project, "stash", "--include-untracked")
        world.must(PERSON, self.project, "rules", "--land", "main", "--check", "true", "--method", world.settings.method)

    def land(self, commits: list[str]) -> None:
        world = self.world
        for commit in commits:
            after = ["--after", str(max(self.originals))] if self.originals else []
            task = world.must(PERSON, self.project, "add", f"Repeat {commit}", *after, "--json").data["seq"]
            self.originals[task] = commit
            (world.home / f"commit-{task}").write_text(commit)

        agent = 'commit=$(cat "$0/commit-$STRATA_TASK"); git diff --binary "$commit~" "$commit" | git apply --index'
        world.must("run", self.project, "run", "--", "sh", "-c", agent, str(world.home))
        if self.tree(self.project, "main") != self.tree(self.plain, commits[-1]):
            raise Stuck(f"after {commits[-1]}, the tree differs from the original")

    def revert_with_git(self, task: int) -> bool:
        is_clean = self.world.git(PERSON, self.plain, "revert", "-n", "-m", "1", self.originals[task]).returncode == 0
        if is_clean:
            self.world.git(PERSON, self.plain, "commit", "--allow-empty", "-m", f"Revert {task}")
        self.world.git(PERSON, self.plain, "reset", "--hard")
        return is_clean

    def undo(self, task: int) -> str:
        """Returns the outcome."""
        world = self.world
        answer = world.must(PERSON, self.project, "undo", str(task), "--drop", "--alone", "--json").data
        outcome: str = answer["outcome"]
        conflicts = outcome == "conflicts"
        if conflicts:
            world.must(PERSON, self.project, "cancel", str(answer["task"]))
        else:
            world.must("lander", self.project, "land")

        if self.revert_with_git(task) == conflicts:
            raise Stuck(f"the undo of task {task} gives {outcome!r}, and Git disagrees")
        if self.tree(self.project, "main") != self.tree(self.plain, "HEAD"):
            raise Stuck(f"after the undo of task {task}, the tree differs from Git's")
        return outcome

    def play(self, commit_count: int, undo_count: int) -> Counter[str]:
        # The path leaves out commits that change nothing.
        query = ["rev-list", "--first-parent", "--min-parents=1", "--reverse", f"-{commit_count}", "HEAD", "--", "."]
        commits = self.world.read(self.source, *query).split()
        self.set_up(f"{commits[0]}~")
        for first in range(0, len(commits), BATCH):
            self.land(commits[first : first + BATCH])
            print(f"{len(self.originals)} of {len(commits)} commits have landed", flush=True)

        tasks = random.Random(self.world.settings.seed).sample(sorted(self.originals), undo_count)
        return Counter(self.undo(task) for task in tasks)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path, help="the program")
    parser.add_argument("repository", type=Path, help="it is only read")
    parser.add_argument("--commits", type=int, default=200)
    parser.add_argument("--undos", type=int, default=30)
    parser.add_argument("--method", default="rebase")
    parser.add_argument("--seed", type=int, default=1)
    args = parser.parse_args()

    home = Path(tempfile.mkdtemp(prefix="strata-replay-")).resolve()
    world = World(home, Settings(str(args.strata.resolve()), args.seed, args.method, remote=False, checked_out=True))
    try:
        outcomes = Replay(world, args.repository.resolve()).play(args.commits, args.undos)
    except Stuck as fault:
        sys.exit(f"FAULT: {fault}\nsee {home}")

    shutil.rmtree(home)
    print("All trees equal Git's. Undos: " + ", ".join(f"{name} {count}" for name, count in sorted(outcomes.items())))


if __name__ == "__main__":
    main()
