#!/usr/bin/env python3
"""named_options.py - each command and each option that the manual names exists.

    STRATA=build/strata tests/manual/named_options.py

In `strata next --json` and in `next --json`, the option must belong to that command. An option that stands alone
must belong to some command. The options of other programs are not checked, so write them with their program.
"""
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from functools import cache

from pages import ROOT, all_pages, code

OPTION = re.compile(r"(?<![^\s\[|])(--[a-z][a-z0-9-]*|-[A-Za-z])(?![\w-])")
# Strata's own part of a line ends at a comment, at the next command, or at the command that it wraps.
END = re.compile(r" -- | #|  |[;&)>]| \| ")
GLOBAL_OPTIONS_FIRST = r"(?:(?:-C|--dir|--state-dir|--agent) \S+ |--json |-q )*"
# The program takes these, but its help leaves them out: only the build and the answers of `pending` use them.
HIDDEN_OPTIONS = {"--man", "--case"}
# An option of etcd, and the example of a command that people type by mistake.
NOT_IN_STRATA = {"--force-new-cluster", "strata pull"}


@cache
def help_text(*words: str) -> str:
    """The help of a command, or nothing if there is no such command. A topic is none."""
    result = subprocess.run([os.environ["STRATA"], "help", *words], capture_output=True, text=True)
    return result.stdout if result.returncode == 0 and ": read " not in result.stdout.partition("\n")[0] else ""


def listed_options(text: str) -> set[str]:
    rows = re.findall(r"^(?:  | {6})(-\w, --[\w-]+|--?[\w-]+)", text, re.M)
    rows += re.findall(r"^ +\(also (--[\w-]+)\)$", text, re.M)
    return {option for row in rows for option in row.split(", ")}


@cache
def commands() -> set[str]:
    return set(re.findall(r"^\.It Cm ([a-z -]*[a-z])(?: Ar |$)", help_text("--man", "strata"), re.M))


@cache
def options(command: str) -> set[str]:
    """For a group of commands, such as `op`, the options of all its members."""
    members = [command] if command in commands() else [name for name in commands() if name.startswith(command + " ")]
    texts = [help_text("--all")] + [help_text(*name.split()) for name in members or [command]]
    return HIDDEN_OPTIONS.union(*map(listed_options, texts))


def command_of(words: list[str]) -> str | None:
    for name in (" ".join(words[:2]), words[0]):
        if name in commands():
            return name
    return words[0] if help_text(words[0]) else None  # a group of commands, or another name of one


def faults_of_call(call: str) -> Iterator[str]:
    own_part = END.split(call)[0]
    command = command_of(own_part.split())
    if command is None:
        yield f"there is no command `{own_part.split()[0]}`"
        return

    for option in OPTION.findall(own_part):
        if option not in options(command):
            yield f"`{command}` has no option {option}"


def faults(line: str) -> Iterator[str]:
    line = re.sub(r'"[^"$]*"|\'[^\']*\'', "TEXT", line).strip()
    calls = re.findall(rf"(?:^|\$ +|[;&|:] +|\$\()strata {GLOBAL_OPTIONS_FIRST}(?=([a-z][a-z-]*(?: .*|$)))", line)
    first_word = line.partition(" ")[0]

    if calls:
        for call in calls:
            yield from faults_of_call(call)
    elif any(command.split()[0] == first_word for command in commands()):
        yield from faults_of_call(line)
    elif line.startswith("--"):
        for option in OPTION.findall(END.split(line)[0]):
            if not any(option in options(command) for command in commands()):
                yield f"no command has the option {option}"


def check_the_check() -> None:
    assert len(commands()) > 60
    for wrong in ("strata next --key a", "x; strata -C a fact get --ack", "next --nope", "--nope", "strata nope"):
        assert list(faults(wrong)), wrong
    for right in ("strata once -k a -- git --nope", "git commit --amend", 'strata add "a --b" --after 1'):
        assert not list(faults(right)), right


def main() -> None:
    check_the_check()
    written_by_hand = [page for page in all_pages() if page.name not in ("commands.md", "CHANGELOG.md")]
    found = [f"{page.relative_to(ROOT)}: {line.strip()}: {fault}" for page in written_by_hand
             for line in code(page.read_text(encoding="utf-8")) if line not in NOT_IN_STRATA for fault in faults(line)]
    sys.exit("\n".join(found) or 0)


if __name__ == "__main__":
    main()
