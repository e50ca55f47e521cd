#!/usr/bin/env python3
"""An uncontended claim on a Git remote, beside a plain `git fetch` and `git push`. STRATA_GITEA adds rows for Gitea."""
import fcntl
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

from benchmark import ROOT, as_person, print_table, setting, use_home

sys.dont_write_bytecode = True
sys.path.append(str(ROOT / "tests/outages"))

import git_remotes

GIVEN = setting()
CLAIMS = GIVEN.size(21, 1)
ENTRIES = GIVEN.size(100_000, 10)
REF = "refs/strata/ledger"


class Clone:
    def __init__(self, root: Path, url: str) -> None:
        self.root = root
        root.mkdir()
        self.run("git", "init", "-q", "-b", "plain")
        self.run("git", "remote", "add", "origin", url)
        self.strata("init")
        as_person(root, GIVEN.strata, "coordinator", "move", "--to-remote", "origin", "--yes", "--quiet")

    def run(self, *words: str, given: str = "") -> str:
        return subprocess.check_output(words, cwd=self.root, input=given, text=True)

    def strata(self, *words: str) -> str:
        return self.run(GIVEN.strata, "--agent=ann", *words).strip()

    def tip_batch(self) -> str:
        self.run("git", "fetch", "-q", "origin", f"+{REF}:refs/history")
        return self.run("git", "show", "refs/history:batch")

    def push_locks(self, token: int, locks: int) -> None:
        """Repeats a real lock's two entries with other names and tokens, each in a commit of its own."""
        (self.root / "tip").write_text(self.tip_batch())
        changes = self.run("git", "log", "-p", "--reverse", "refs/history").splitlines(keepends=True)
        pair = "".join(line[1:] for line in changes if line.startswith("+") and '"model"' in line)

        pairs = (pair.replace("model", f"lock-{i}").replace(str(token), str(token + 1 + i)) for i in range(locks))
        (self.root / "entries").write_text("".join(pairs))
        commits = self.run(str(GIVEN.build / "tests/engine/strong/ledger/git/git_history"), "tip", "entries")
        self.run("git", "fast-import", "--quiet", "--date-format=now", given=commits)
        self.run("git", "push", "-q", "origin", f"refs/history:{REF}")

    def grow(self) -> None:
        token = int(self.strata("lock", "acquire", "model"))
        self.strata("lock", "release", "model", f"--token={token}")
        locks = ENTRIES // 2

        # The background process renews the claims, and would move the ref meanwhile.
        with open(self.root / ".git/strata/strong/git/send.lock", "rb") as turn:
            fcntl.flock(turn, fcntl.LOCK_EX)
            self.push_locks(token, locks)

        self.strata("coordinator", "show", "--wait=3m")
        assert int(self.strata("lock", "acquire", "lock-0")) == token + locks + 1, "the rules have refused entries"

    def measure(self) -> list[str]:
        tasks = [self.strata("add", f"task {i}").split()[0] for i in range(CLAIMS)]
        claims_s, plain_s = [], []
        for task in tasks:
            (self.root / "note").write_text(task)
            self.run("git", "add", "note")
            self.run("git", "commit", "-qm", task)

            began = time.monotonic()
            self.run("git", "fetch", "-q", "origin")
            self.run("git", "push", "-q", "origin", "plain")
            pushed = time.monotonic()
            self.strata("claim", task)
            claims_s.append(time.monotonic() - pushed)
            plain_s.append(pushed - began)

        claim, plain = statistics.median(claims_s), statistics.median(plain_s)
        return [f"{1000 * claim:.0f} ms", f"{1000 * plain:.0f} ms", f"{claim / plain:.2f}"]


def rows(name: str, root: Path, url: str) -> Iterator[list[str]]:
    clone = Clone(root, url)
    yield [name, "new", *clone.measure()]
    clone.grow()
    yield [name, f"{ENTRIES:,} entries", *clone.measure()]


def main() -> None:
    # A background process ends when its workspace is gone, and may write until then.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        home = Path(temporary)
        use_home(home)
        with git_remotes.bare(home) as remote:
            table = list(rows("a bare repository", home / "a", remote.url))
        if git_remotes.GITEA and not GIVEN.small:
            with git_remotes.gitea() as remote:
                table += rows("Gitea on loopback", home / "b", remote.url)
    print_table(["Remote", "Ledger", "`strata claim`", "`git fetch` and `git push`", "Ratio"], table)


if __name__ == "__main__":
    main()
