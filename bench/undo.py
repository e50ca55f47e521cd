#!/usr/bin/env python3
"""How long it takes to undo a day of one agent's changes, beside `git revert` of the same changes."""
import os
import shutil
import statistics
import subprocess
import tempfile
import time
from datetime import datetime, timezone
from pathlib import Path

from benchmark import print_table, setting, use_home

GIVEN = setting()
CHANGED_NOTES = GIVEN.size(100, 2)
CHANGES_OF_NOTE = 5
ROUNDS = GIVEN.size(3, 2)
# Git cannot revert a change next to a later one, so all changed lines are apart.
LINES, LINE_STEP, OWNERS_LINE, OLD_LINE = 30, 4, 24, 28


def call(where: Path, *words: str) -> str:
    return subprocess.run(words, cwd=where, check=True, capture_output=True, text=True).stdout.strip()


def seconds_of(where: Path, *words: str) -> float:
    began = time.perf_counter()
    call(where, *words)
    return time.perf_counter() - began


def texts(folder: Path) -> dict[Path, bytes]:
    return {note.relative_to(folder): note.read_bytes() for note in folder.glob("notes/*/*.md")}


class Folders:
    """The same notes and changes, once in Strata and once in Git."""

    def __init__(self, top: Path, note_count: int) -> None:
        self.strata, self.git = top / "strata", top / "git"
        self.notes = [f"notes/{number // 50}/{number}.md" for number in range(note_count)]
        for folder in self.strata, self.git:
            for note in self.notes:
                (folder / note).parent.mkdir(parents=True, exist_ok=True)
                (folder / note).write_text("".join(f"- line {n} of {note}\n" for n in range(LINES)), encoding="utf-8")

        call(self.git, "git", "init")
        call(self.git, "git", "config", "gc.auto", "0")
        call(self.git, "git", "add", ".")
        call(self.git, "git", "commit", "-m", "Begin")
        call(self.strata, GIVEN.strata, "init", "--new", "--name", "server")
        call(self.strata, GIVEN.strata, "track", "./")

    def change(self, notes: list[str], line: int, word: str, *options: str) -> str:
        """Returns the commit."""
        for folder in self.strata, self.git:
            for note in notes:
                lines = (folder / note).read_text(encoding="utf-8").splitlines(keepends=True)
                lines[line] = f"- line {line} of {note}, {word}\n"
                (folder / note).write_text("".join(lines), encoding="utf-8")

        call(self.strata, GIVEN.strata, "status", *options)
        call(self.git, "git", "commit", "-am", word)
        return call(self.git, "git", "rev-parse", "HEAD")

    def play_day(self, day: int) -> list[str]:
        """The agent changes each note several times, and the owner once in between. Returns the agent's commits."""
        commits = []
        for step in range(CHANGES_OF_NOTE):
            for note in self.notes[:CHANGED_NOTES]:
                commits.append(self.change([note], step * LINE_STEP, f"spoilt on day {day}", "--agent", "bob"))
            if step == CHANGES_OF_NOTE // 2:
                self.change(self.notes[:CHANGED_NOTES], OWNERS_LINE, f"improved on day {day}")
        return commits


def row(top: Path, note_count: int, earlier_versions: int) -> list[str]:
    folders = Folders(top, note_count)
    for version in range(earlier_versions):
        folders.change(folders.notes, OLD_LINE, f"version {version}")
    call(folders.git, "git", "gc")

    own, gits = [], []
    for day in range(ROUNDS):
        since = datetime.now(timezone.utc).isoformat(timespec="milliseconds")
        commits = folders.play_day(day)
        own.append(seconds_of(folders.strata, GIVEN.strata, "revert", "--by", "bob", "--since", since))
        gits.append(seconds_of(folders.git, "git", "revert", "--no-edit", *reversed(commits)))
        assert texts(folders.strata) == texts(folders.git), "the two have left different texts"

    shutil.rmtree(top)
    own_s, git_s = statistics.median(own), statistics.median(gits)
    return [f"{note_count:,}", f"{note_count * earlier_versions:,}", f"{own_s:.2f} s", f"{git_s:.2f} s", f"{own_s / git_s:.2f}"]


def main() -> None:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as top:
        use_home(Path(top))
        os.chdir(top)
        sizes = [(GIVEN.size(200, 3), 0), (GIVEN.size(2000, 6), GIVEN.size(20, 2))]
        print_table(["Notes", "Earlier saves", "`strata revert --by`", "`git revert`", "Ratio"],
                    [row(Path(top, "folders"), *size) for size in sizes])


if __name__ == "__main__":
    main()
