#!/usr/bin/env python3
"""stages.py - only engine/causal/stage.c compares a task's state with a string.

The word in `state` does not tell a task's stage: a person may hold a task with any word, even "deferred".
So code asks strata_task_stage(), or engine/causal/stage.h if it has nothing but a word.

A comparison counts if one side is a string and the other is called "state", or if one side is the word of a stage, as
STRATA_STATE_ASKING is.

It also keeps writers from getting around the table of moves, which st_lib_append() applies.
"""
import re
import sys
from collections.abc import Iterator
from pathlib import Path

HOME = "engine/causal/stage.c"
# Only these append to the log themselves: st_lib_append() through the first, and what the ledger has decided.
APPENDERS = ("api/handle/replica_versions.c", "api/tasks/task_ledger_to_log.c")

Sources = dict[str, str]  # by the path below src/
COMPARISON = re.compile(r"\b(?:strcmp|strncmp|strcasecmp|memcmp|st_str_equal|st_word_in)\(")
COMMENT_OR_STRING = re.compile(r"""/\*.*?\*/|'(?:\\.|[^'\\])+'|"(?:\\.|[^"\\])*\"""", re.S)
TOKEN = re.compile(rf"{COMMENT_OR_STRING.pattern}|.", re.S)
STRING = re.compile(r'(?:ST_STR\(|st_str_of\()?(?:"[^"]*"|[A-Z][A-Z_]+)\)?')
# A variable or member with such a name, or that field of JSON. The result of another function is not a state.
STATE = re.compile(r'(?:st_str_of\()?(?:[\w.>\[\]-]*(?:\b|_)state\b[\w.>\[\]-]*|\w+\(.*"state"\))\)?')
WORD_OF_STAGE = re.compile(r"\bSTRATA_STATE_[A-Z]+\b|\bstrata_stage_word\(|\bst_stages\[")


def without_comments(text: str) -> str:
    return COMMENT_OR_STRING.sub(lambda m: "\n" * m[0].count("\n") if m[0].startswith("/*") else m[0], text)


def arguments(text: str, start: int) -> list[str]:
    """Of the call whose parenthesis opens just before `start`."""
    found = [""]
    depth = 0
    for match in TOKEN.finditer(text, start):
        token = match[0]
        depth += (token == "(") - (token == ")")
        if depth < 0:
            break
        if token == "," and depth == 0:
            found.append("")
        else:
            found[-1] += token
    return [argument.strip() for argument in found]


def compares_state(sides: list[str]) -> bool:
    has_string = any(STRING.fullmatch(side) for side in sides)
    has_state = any(STATE.fullmatch(side) and not STRING.fullmatch(side) for side in sides)
    return (has_string and has_state) or any(WORD_OF_STAGE.search(side) for side in sides)


def faults(sources: Sources) -> Iterator[str]:
    for path, text in sources.items():
        code = without_comments(text)
        if path.startswith("api/") and path not in APPENDERS and re.search(r"\bst_log_(append|write)\(", code):
            yield f"src/{path}: appends a record past the table of moves: use st_lib_append()"
        if path == HOME:
            continue

        for call in COMPARISON.finditer(code):
            if compares_state(arguments(code, call.end())[:2]):
                line = code.count("\n", 0, call.start()) + 1
                yield f"src/{path}:{line}: compares a state with a string: use strata_task_stage(), or engine/causal/stage.h"


def can_fail() -> bool:
    wrong = [
        'strcmp(t->state, "ready") == 0',
        'strcmp("done",\n       d.task.state)',
        'strcmp(out_json_get(task, "state"), "failed")',
        'strcmp(r->last_state, "done")',
        'st_str_equal(state, ST_STR("review"))',
        'st_word_in(st_str_of(item->state), "done,failed")',
        "st_log_append(&s->log, &r, now)",
        "strcmp(word, STRATA_STATE_ASKING)",
        "strcmp(word, strata_stage_word(STRATA_STAGE_READY))",
    ]
    right = [
        '/* strcmp(t->state, "ready") */',
        'st_str_equal(op->attribute, ST_STR("state"))',
        "strcmp(was->state, is->state)",
        'strcmp(state_dir, "/")',
    ]
    finds_wrong = all(list(faults({"api/a.c": text})) for text in wrong)
    return finds_wrong and not any(list(faults({"api/a.c": text})) for text in right)


def main() -> None:
    src = Path(__file__).resolve().parents[2] / "src"
    sources = {str(p.relative_to(src)): p.read_text(encoding="utf-8") for p in sorted(src.rglob("*.[ch]"))}
    assert HOME in sources and can_fail()

    sys.exit("\n".join(faults(sources)) or 0)


if __name__ == "__main__":
    main()
