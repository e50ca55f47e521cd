#!/usr/bin/env python3
"""Replays the commits of an agent's workspace on two machines after `strata share`, with all file types and modes.

The machines take turns. In the end, each file must be identical on both, or Strata must list it with a reason.
With --auto-commit, two commits are concurrent, and both machines also commit, pull and push, as backup jobs do.
Nothing of the repository is run.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

MARKERS = re.compile(rb"^<<<<<<< .*^>>>>>>> ", re.M | re.S)
DOT_OR_DEPENDENCY = re.compile(r"(^|/)(\.|(node_modules|venv|vendor|site-packages|__pycache__)/)")
LINK, EXECUTABLE = "120000", "100755"
# Records first, commits first, and mixed. `s` is a sync, and `g` a backup job.
ORDERS = ("sa sb sa ga gb ga", "ga gb ga sa sb sa", "sa gb ga sb gb sa")

Tree = dict[str, tuple[str, str]]  # by path: the mode and the blob


class Source:
    def __init__(self, git_dir: Path) -> None:
        self.git_dir = git_dir

    def git(self, *words: str) -> subprocess.CompletedProcess[bytes]:
        return subprocess.run(["git", "--git-dir", str(self.git_dir), *words], capture_output=True, check=False)

    def commits(self, count: int) -> list[str]:
        """They are spread over the whole history, and end with the last."""
        every = self.git("rev-list", "--first-parent", "HEAD").stdout.decode().split()
        return every[::max(1, len(every) // count)][:count][::-1]

    def tree(self, commit: str) -> Tree:
        tree = {}
        for row in os.fsdecode(self.git("ls-tree", "-rz", commit).stdout).split("\0")[:-1]:
            head, path = row.split("\t", 1)
            mode, kind, blob = head.split()
            if kind == "blob" and not {"..", ".git", ".strata"} & set(path.split("/")):
                tree[path] = (mode, blob)
        return tree


class Machine:
    def __init__(self, top: Path, name: str) -> None:
        self.folder = top / name
        self.env = {"PATH": f"{top}/bin:{os.environ['PATH']}", "HOME": str(top), "GIT_CONFIG_NOSYSTEM": "1", "GIT_EDITOR": "true"}

    def run(self, *words: str, may_fail: bool = False, stdin: int = subprocess.DEVNULL) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(words, cwd=self.folder, env=self.env, stdin=stdin, capture_output=True, errors="replace", check=False)
        if done.returncode != 0 and not may_fail:
            sys.exit(f"{self.folder}: {' '.join(words)}: {done.stdout[-800:]}{done.stderr[-800:]}")
        return done

    def data(self, command: str) -> Any:
        return json.loads(self.run("strata", command, "--json").stdout)["data"]

    def share(self, hub: Path) -> None:
        keyboard, terminal = os.openpty()  # creating the ledger needs an operator
        self.run("strata", "share", str(hub), "--yes", "--name", self.folder.name, stdin=terminal)
        os.close(terminal)
        os.close(keyboard)

    def is_inside(self, path: str) -> bool:
        parent = (self.folder / path).parent
        return parent.resolve() == parent

    def put(self, path: str, mode: str, content: bytes) -> None:
        file = self.folder / path
        try:
            file.parent.mkdir(parents=True, exist_ok=True)
        except (FileExistsError, NotADirectoryError):
            return

        if file.is_dir() and not file.is_symlink():
            shutil.rmtree(file)
        if file.is_symlink() or mode == LINK:
            file.unlink(missing_ok=True)
        if mode == LINK:
            file.symlink_to("no-such-target")
        else:
            file.write_bytes(content)
            file.chmod(0o755 if mode == EXECUTABLE else 0o644)

    def files(self) -> dict[str, tuple[bytes, bool]]:
        files = {}
        for directory, folders, names in os.walk(self.folder):
            folders[:] = [folder for folder in folders if folder != ".git"]
            for file in (Path(directory, name) for name in names):
                state = (b"a link", False) if file.is_symlink() else (file.read_bytes(), file.stat().st_mode & 0o100 != 0)
                files[str(file.relative_to(self.folder))] = state
        return files

    def reasons(self) -> dict[str, str]:
        """By file or DIR/: why Strata says that it may differ."""
        listing = self.data("track")
        reasons = {one["file"]: one["reason"] for one in listing.get("skipped", []) + listing.get("elsewhere", [])}
        for case in self.data("pending")["cases"]:
            for path in case["evidence"]["files"] if case["kind"] == "file" else []:
                reasons.setdefault(path, f"pending: {case['evidence']['problem']}")
        return reasons


def reason_for(path: str, reasons: dict[str, str]) -> str | None:
    return next((why for name, why in reasons.items() if path == name or (name.endswith("/") and path.startswith(name))), None)


class Replay:
    def __init__(self, top: Path, source: Source) -> None:
        self.top, self.source = top, source
        self.machines = {name: Machine(top, name) for name in "ab"}
        self.tree: Tree = {}
        self.had_markers: set[str] = set()
        self.counts: Counter[str] = Counter()
        self.faults: list[str] = []

    def set_up(self, strata: Path, commit: str) -> None:
        (self.top / "bin").mkdir()
        shutil.copy(strata, self.top / "bin/strata")
        for manager in "systemctl", "launchctl":  # the replay decides when they sync
            (self.top / "bin" / manager).symlink_to("/usr/bin/false")
        (self.top / ".gitconfig").write_text("[user]\nname=t\nemail=t@example.org\n[init]\ndefaultBranch=main\n[gc]\nauto=0\n")

        home, a, b = Machine(self.top, "."), self.machines["a"], self.machines["b"]
        home.run("git", "init", "--bare", "hub")
        home.run("git", "clone", "hub", "a")
        a.run("git", "commit", "--allow-empty", "-m", "Begin")
        a.run("git", "push", "-u", "origin", "main")
        home.run("git", "clone", "hub", "b")
        self.apply(a, commit)
        for machine in a, b:
            machine.share(self.top / "hub")

    def apply(self, machine: Machine, commit: str) -> None:
        before, self.tree = self.tree, self.source.tree(commit)
        for path in before.keys() - self.tree.keys():
            file = machine.folder / path
            if machine.is_inside(path) and (file.is_symlink() or file.is_file()):
                file.unlink()

        for path, (mode, blob) in self.tree.items():
            if before.get(path) == (mode, blob) or not machine.is_inside(path):
                continue
            content = self.source.git("cat-file", "blob", blob)
            if content.returncode == 0:
                machine.put(path, mode, content.stdout)
            if MARKERS.search(content.stdout):
                self.had_markers.add(path)

    def back_up(self, machine: Machine) -> None:
        machine.run("git", "add", "-A")
        machine.run("git", "commit", "-qm", "Back up", may_fail=True)
        pull = machine.run("git", "pull", "-q", "--no-rebase", "--no-edit", may_fail=True)
        self.counts["pulls"] += 1
        if pull.returncode != 0:
            reasons = machine.reasons()
            unmerged = machine.run("git", "diff", "--name-only", "-z", "--diff-filter=U").stdout.split("\0")[:-1]
            shared = [path for path in unmerged if not reason_for(path, reasons)]
            if shared or not unmerged:
                self.faults.append(f"git pull stopped: {shared or pull.stderr}")
            self.counts["pulls that stopped"] += 1
            print("git pull stopped at", unmerged[:5], file=sys.stderr)
            machine.run("git", "add", "-A")
            machine.run("git", "commit", "-qm", "Back up", may_fail=True)
        machine.run("git", "push", "-q", may_fail=True)

    def exchange(self, order: str) -> None:
        for kind, name in ((word[0], word[1]) for word in order.split()):
            if kind == "s":
                self.machines[name].run("strata", "sync")
            else:
                self.back_up(self.machines[name])

    def judge(self) -> dict[str, object]:
        ours, theirs = (machine.files() for machine in self.machines.values())
        reasons = self.machines["a"].reasons() | self.machines["b"].reasons()
        verdicts: Counter[str] = Counter()
        ordinary: Counter[bool] = Counter()
        for path in sorted(ours.keys() | theirs.keys()):
            reason, is_same = reason_for(path, reasons), ours.get(path) == theirs.get(path)
            if reason and path not in self.tree and not is_same:
                continue  # the other machine has deleted a file that it never had

            verdicts["identical" if is_same else reason or "not listed"] += 1
            if not DOT_OR_DEPENDENCY.search(path):
                ordinary[is_same] += 1
            if not is_same and not reason:
                self.faults.append(f"{path} differs, and is not listed")
            has_markers = any(MARKERS.search(files[path][0]) for files in (ours, theirs) if path in files)
            if has_markers and not reason and path not in self.had_markers:
                self.faults.append(f"{path} has conflict markers")

        return {"identical outside dot and dependency folders": f"{ordinary[True]} of {ordinary.total()}",
                "files": verdicts, **self.counts, "faults": self.faults}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path)
    parser.add_argument("git_dir", type=Path)
    parser.add_argument("--commits", type=int, default=30)
    parser.add_argument("--auto-commit", action="store_true")
    options = parser.parse_args()

    top = Path(tempfile.mkdtemp(prefix="share-replay-")).resolve()
    replay = Replay(top, Source(options.git_dir))
    first, *others = replay.source.commits(options.commits)
    replay.set_up(options.strata, first)
    for step, commit in enumerate(others):
        writer, reader = "ba"[step % 2], "ab"[step % 2]
        replay.apply(replay.machines[writer], commit)
        if not options.auto_commit:
            replay.exchange(f"s{writer} s{reader}")
        elif step % 2 == 1:
            replay.exchange(ORDERS[step // 2 % len(ORDERS)])
    replay.exchange("sa sb sa sb")

    print(json.dumps(replay.judge()))
    if replay.faults:
        print(f"the machines are in {top}", file=sys.stderr)
        return 1
    shutil.rmtree(top, ignore_errors=True)  # a background process may still write there
    return 0


if __name__ == "__main__":
    sys.exit(main())
