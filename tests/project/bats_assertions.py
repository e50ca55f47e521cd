#!/usr/bin/env python3
"""bats_assertions.py FILE... - finds assertions that cannot fail.

bats relies on `set -e`, which ignores a command after `!`, before `&&` or `|`, and in the background.
Conditions are no assertions, and neither is the last command of a helper: that is its result.
Each run first checks the examples at the end of this file.
"""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

ASSERTIONS = set("[ [[ test cmp diff grep has hasnt same json try person ran stands eventually".split())
FILTERS = {"grep", "diff"}  # before a pipe, their output counts
JUMPS = {"break", "continue", "return", "exit", "skip"}
OPERATOR = re.compile(r"&&|\|\||;;|[;\n()|]|&(?!>)")
REDIRECTION = re.compile(r"[<>]&|&>|>\|")
HERE_DOCUMENT = re.compile(r"<<-? *['\"\\]?(\w+)['\"]?")
CLOSERS = {"$(": ")", "<(": ")", ">(": ")", "${": "}", "((": "))", "[[ ": " ]]"}


def end_of_quoted(text: str, at: int) -> int | None:
    """If a quotation or a substitution begins here: the position behind it."""
    if text[at] == "\\":
        return at + 2
    if text[at] == "'":
        return text.index("'", at + 1) + 1
    if text.startswith("$'", at):
        at += 2
        while text[at] != "'":
            at += 2 if text[at] == "\\" else 1
        return at + 1
    if text[at] == '"':
        at += 1
        while text[at] != '"':
            nests = text[at] == "\\" or text.startswith(("$(", "${"), at)
            at = (nests and end_of_quoted(text, at)) or at + 1
        return at + 1

    for opener, closer in CLOSERS.items():
        if text.startswith(opener, at):
            return end_of_nested(text, at + len(opener), closer)
    return None


def end_of_nested(text: str, at: int, closer: str) -> int:
    while not text.startswith(closer, at):
        if text[at] == "(" and closer.startswith(")"):
            at = end_of_nested(text, at + 1, ")")
        else:
            at = end_of_quoted(text, at) or at + 1
    return at + len(closer)


def end_of_word(text: str, at: int) -> int:
    while at < len(text):
        redirection = REDIRECTION.match(text, at)
        end = redirection.end() if redirection else end_of_quoted(text, at)
        if end is None and (text[at] in " \t" or OPERATOR.match(text, at)):
            break
        at = end or at + 1
    return at


def tokens_of(text: str) -> Iterator[tuple[int, str]]:
    """Words and operators with their positions; without comments and here-documents."""
    at = 0
    delimiters: list[str] = []
    while at < len(text):
        operator = None if text.startswith("((", at) else OPERATOR.match(text, at)
        here = HERE_DOCUMENT.match(text, at)
        if text[at] in " \t":
            at += 1
        elif text.startswith("\\\n", at):
            at += 2
        elif text[at] == "#":
            at = text.index("\n", at)
        elif here:
            delimiters.append(here[1])
            at = here.end()
        else:
            end = operator.end() if operator else end_of_word(text, at)
            token = text[at:end]
            yield at, token
            at = end
            while token == "\n" and delimiters:
                last_line = re.compile(rf"^\t*{delimiters.pop(0)}$", re.MULTILINE).search(text, at)
                at = last_line.end() if last_line else len(text)


@dataclass
class Statement:
    position: int = 0
    commands: list[list[str]] = field(default_factory=lambda: [[]])
    operators: list[str] = field(default_factory=list)  # between the commands
    end: str = ""


def statements_of(text: str) -> Iterator[Statement]:
    one = Statement()
    for position, token in tokens_of(text):
        is_word = not OPERATOR.fullmatch(token)
        at_command = not one.commands[-1]
        if at_command and not one.operators:
            one.position = position

        opens_body = token == "{" and (at_command or one.commands[0][0] == "@test")
        if token in ("&&", "||", "|"):
            one.operators.append(token)
            one.commands.append([])
        elif at_command and token in ("\n", "then", "else", "do"):
            continue
        elif is_word and not opens_body:
            one.commands[-1].append(token)
        else:
            one.end = token
            if one.commands[0]:
                yield one
            one = Statement()


def name_of(command: list[str]) -> str:
    """Without the variables before it."""
    words = [word for word in command if not re.match(r"\w+=", word)]
    if len(words) > 1 and words[0] == "run" and re.fullmatch(r"!|-\d+", words[1]):
        return "try"
    return words[0].split(" ")[0] if words else ""


def fault_of(one: Statement) -> str | None:
    names = [name_of(command) for command in one.commands]
    if names[0] in ("if", "elif", "while", "until") or names[-1] in JUMPS:
        return None
    if one.operators[-1:] == ["||"]:
        is_ignored = names[-1] in ("true", ":") and names[-2] in ASSERTIONS - FILTERS
        return "`|| true` ignores the assertion" if is_ignored else None
    if "||" in one.operators:
        return None
    if "!" in names:
        return "a command after `!` cannot fail; use `run !`"

    for name, operator in zip(names, [*one.operators, one.end]):
        if operator in ("&&", "&") and name in ASSERTIONS:
            return f"an assertion before `{operator}` cannot fail; give it a line of its own"
        if operator == "|" and name in ASSERTIONS - FILTERS:
            return "an assertion before `|` cannot fail"
    return None


def faults_in(text: str) -> Iterator[tuple[int, str]]:
    statements = list(statements_of(text + "\n"))
    in_test = False
    for one, following in zip(statements, [*statements[1:], Statement(commands=[[""]])]):
        if text[one.position - 1 : one.position] in ("\n", ""):
            in_test = one.commands[0][0] == "@test"

        is_last = one.end == ";;" or following.commands[0][0] == "}"
        line_start = text.rfind("\n", 0, one.position) + 1
        in_helper = not in_test or "() {" in text[line_start : one.position]
        fault = fault_of(one)
        if fault and not (in_helper and is_last):
            yield text.count("\n", 0, one.position) + 1, fault


CANNOT_FAIL = ["[ a ] && [ b ]", "[[ a && b ]] &&\n c", "! a", "a; ! b | c", "a && ! b", "X=1 try 0 a && b",
               "for i in 1; do has a b && c; done", "same a b | cat", "try 0 a || true", "run -1 a 3>&- &"]
CAN_FAIL = ["[[ a && b ]]", "[ a ] && [ b ] || return 1", "if ! a && [ b ]; then c; fi", "[ a ] && break", "run ! a",
            "a '[ b ] && c' # [ d ] && e", 'same "$(test a && b)" c', "cat <<'E'\n! a\nE", "f() { [ a ] && b; }"]


def check_examples() -> None:
    for example in CANNOT_FAIL + CAN_FAIL:
        is_found = any(faults_in(f'@test "t" {{\n    {example}\n}}'))
        assert is_found == (example in CANNOT_FAIL), example


def main(paths: list[str]) -> int:
    check_examples()

    findings = []
    for path in paths:
        text = Path(path).read_text(encoding="utf-8", errors="replace")
        try:
            findings += [f"{path}:{line}: {fault}" for line, fault in faults_in(text)]
        except (IndexError, ValueError):
            findings.append(f"{path}: a quotation or a bracket does not end")

    for finding in findings:
        print(finding)
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
