"""What the benchmarks share: their arguments, and the form of their one table."""
import argparse
import os
import subprocess
import sys
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent


class Setting(NamedTuple):
    build: Path
    small: bool

    @property
    def strata(self) -> str:
        return str(self.build / "strata")

    def size(self, usual: int, smallest: int) -> int:
        return smallest if self.small else usual


def argument_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, help="the build directory")
    parser.add_argument("--small", action="store_true", help="only show that it runs")
    return parser


def setting() -> Setting:
    arguments = argument_parser().parse_args()
    return Setting(arguments.build.resolve(), arguments.small)


def print_table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> None:
    print("|", " | ".join(headings), "|")
    print("|---" * len(headings) + "|")
    for row in rows:
        print("|", " | ".join(row), "|")


def use_home(home: Path) -> None:
    """From here on, the programs that this process starts see none of the user's settings."""
    path = os.environ["PATH"]
    os.environ.clear()
    os.environ.update(PATH=path, HOME=str(home), GIT_CONFIG_NOSYSTEM="1")
    (home / ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n", encoding="utf-8")


def as_person(where: Path, *words: str) -> str:
    """Runs a command at a terminal, as rules and secrets demand."""
    keyboard, terminal = os.openpty()
    try:
        return subprocess.check_output(words, cwd=where, stdin=terminal, text=True).strip()
    finally:
        os.close(keyboard)
        os.close(terminal)
