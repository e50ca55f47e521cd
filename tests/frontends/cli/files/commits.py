#!/usr/bin/env python3
"""commits.py - a tracked file that also travels through commits: several clones edit it, commit, pull and push.

    STRATA=build/strata tests/frontends/cli/files/commits.py [HISTORIES [FIRST SEED [CASE]]]

In the end all clones have the same text. It has every line and code block that was added and that no author removed.

hooks   Records travel with all commits. Nothing stands twice or comes back, and no pull stops.
plain   One clone sends its records only now and then, and merges with Git alone. Lines may stand twice or come back;
        the test prints how many.
blocks  As plain, with code blocks, and with two such clones. Each block stays whole, or Strata reports it.
"""
import os
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

STRATA = os.path.abspath(os.environ["STRATA"])
FILE = "NOTES.md"
CASES = ("hooks", "plain", "blocks")
PIECE = re.compile(r"^```sh\n[^`]*```$|^.+$", re.MULTILINE)


class Clone:
    """A clone of the hub, with a copy of the workspace."""

    def __init__(self, top: Path, name: str) -> None:
        self.path, self.name = top / name, name
        self.hooks = False
        self.said = ""
        self.env = {
            **os.environ,
            "STRATA_AGENT": name,
            "GIT_CONFIG_GLOBAL": "/dev/null",
            "GIT_AUTHOR_NAME": name,
            "GIT_AUTHOR_EMAIL": f"{name}@example.com",
            "GIT_COMMITTER_NAME": name,
            "GIT_COMMITTER_EMAIL": f"{name}@example.com",
        }
        for variable in ("STRATA_DIR", "STRATA_STATE_DIR", "GIT_DIR", "GIT_WORK_TREE"):
            self.env.pop(variable, None)

    def run(self, *words: str, may_fail: bool = False) -> int:
        done = subprocess.run(words, cwd=self.path, env=self.env, capture_output=True, text=True, check=False)
        self.said += done.stderr
        if done.returncode != 0 and not may_fail:
            sys.exit(f"{self.name}: {' '.join(words)}: exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done.returncode

    def strata(self, *words: str) -> None:
        self.run(STRATA, *words)

    def lines(self) -> list[str]:
        """A code block counts as one."""
        return PIECE.findall((self.path / FILE).read_text(encoding="utf-8"))

    def write(self, lines: list[str]) -> None:
        (self.path / FILE).write_text("".join(line + "\n" for line in lines), encoding="utf-8")

    def commit(self) -> None:
        self.run("git", "add", FILE)
        if self.run("git", "diff", "--cached", "--quiet", may_fail=True) != 0:
            self.run("git", "commit", "-qm", "notes")

    def pull(self, commit: bool = True) -> None:
        """A person settles a conflict with what both sides added, and without what one of them removed."""
        if commit or not self.hooks:
            self.commit()
        if self.run("git", "pull", "-q", "--no-rebase", "--no-edit", "origin", "main", may_fail=not self.hooks) == 0:
            return
        base, ours, theirs = (
            PIECE.findall(subprocess.check_output(["git", "show", f":{n}:{FILE}"], cwd=self.path, text=True))
            for n in (1, 2, 3)
        )
        kept = [line for line in ours if line in theirs or line not in base]
        at = 0
        for line in theirs:
            if line not in kept and line not in base:
                kept.insert(at, line)
            if line in kept:
                at = kept.index(line) + 1
        self.write(kept)
        self.run("git", "commit", "-qam", "merge")


class History:
    def __init__(self, top: Path, seed: int, case: str) -> None:
        self.random = random.Random(seed)
        self.case = case
        self.added: set[str] = set()
        self.removed: set[str] = set()
        subprocess.run(["git", "init", "-q", "--bare", "-b", "main", str(top / "hub")], check=True)
        self.clones = [Clone(top, name) for name in ("ann", "bob", "cid")]
        for clone in self.clones:
            subprocess.run(["git", "clone", "-q", str(top / "hub"), str(clone.path)], check=True, capture_output=True)
            clone.run("git", "checkout", "-qB", "main")
            if clone is self.clones[0]:
                clone.write(["# notes"])
                clone.commit()
                clone.run("git", "push", "-q", "origin", "main")
            else:
                clone.pull()
            clone.strata("init", "-q", "--name", clone.name)
            clone.hooks = self.clones.index(clone) < len(self.clones) - CASES.index(case)
            travel = ["--git-records"] if clone.hooks else []
            clone.strata("sync", "origin", "--yes", "-q", *travel)
            clone.strata("track", FILE)

    def edit(self, clone: Clone) -> None:
        lines = clone.lines()
        before = set(lines)
        at = self.random.randint(1, max(1, len(lines)))
        what = self.random.random()
        # Lines are alike, so that no change looks like a file that was written anew from an older text.
        names = [f"one more note, of {clone.name} {len(self.added) + i}" for i in range(self.random.choice((1, 1, 3)))]
        block = self.case == "blocks" and self.random.random() < 0.5
        new = [f"```sh\n{name}: make\n{name}: test\n```" if block else name for name in names]
        if what < 0.45:
            lines += new
        elif what < 0.7:
            lines[at:at] = new
        elif what < 0.85:
            del lines[at : at + self.random.choice((1, 2))]
        else:
            lines[at : at + 1] = new
        self.added |= set(lines) - before
        self.removed |= before - set(lines)
        clone.write(lines)
        if set(lines) < before:  # after `git add`, an earlier text looks like a checkout
            clone.strata("status", "-q")

    def push(self, clone: Clone) -> None:
        for _ in range(3):
            clone.pull()
            clone.strata("status", "-q")
            clone.commit()
            if clone.run("git", "push", "-q", "origin", "main", may_fail=True) == 0:
                return

    def run(self, steps: int) -> None:
        for _ in range(steps):
            clone, what = self.random.choice(self.clones), self.random.random()
            if what < 0.55:
                self.edit(clone)
                if self.random.random() < 0.8:
                    clone.strata("status", "-q")
            elif what < 0.58:
                clone.strata("sync", "-q")
            elif what < 0.65:
                clone.commit()
            elif what < 0.8:
                clone.pull(commit=what < 0.7)
                clone.strata("status", "-q")
            else:
                self.push(clone)
        for _ in range(2):
            for clone in self.clones:
                self.push(clone)
        for _ in range(3):
            for clone in self.clones:
                clone.strata("sync", "-q")
                clone.strata("status", "-q")

    def judge(self) -> dict[str, int]:
        texts = {clone.name: clone.lines() for clone in self.clones}
        count, live = Counter(texts["ann"]), self.added - self.removed
        broken = set(count) - self.added - {"# notes"}
        reported = any("code block" in clone.said for clone in self.clones)
        there = {line for piece in count for line in piece.splitlines()}
        return {
            "lines": len(live),
            "differ": sum(text != texts["ann"] for text in texts.values()),
            "missing": sum(not there.issuperset(piece.splitlines()) for piece in live),
            "damaged": bool(broken),
            "unreported": bool(broken) and not reported,
            "twice": sum(n - 1 for n in count.values()),
            "back": len(set(count) & self.removed),
        }


def main() -> None:
    histories, first = (int(word) for word in (sys.argv[1:3] + ["3", "13"][len(sys.argv[1:3]) :]))
    failed = False
    for case in sys.argv[3:] or CASES:
        total: Counter[str] = Counter()
        for seed in range(first, first + histories):
            with tempfile.TemporaryDirectory() as top:
                history = History(Path(top), seed, case)
                history.run(30)
                found = history.judge()
            total.update(found)
            bad = found["missing"] + found["differ"] + found["unreported"]
            bad += found["twice"] + found["back"] if case == "hooks" else 0
            if bad:
                failed = True
                print(f"{case}, seed {seed}: {found}", flush=True)
        print(f"{case}: {dict(total)}", flush=True)
    sys.exit(failed)


if __name__ == "__main__":
    main()
