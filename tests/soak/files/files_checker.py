"""Judges a round by its journal. A rule yields its breaches; those for a single file are in files_rules.py."""

import json
from typing import Any, Iterator

from files_journal import QUEUE, Round, tokens
from files_rules import FILE_RULES, Story


def shared_paths(journal: Round) -> list[str]:
    paths = {save.path for save in journal.saves}.union(journal.start, *journal.end.values())
    return sorted(paths - {QUEUE, *journal.private})


def convergence(journal: Round) -> Iterator[str]:
    for path in shared_paths(journal):
        texts = {replica: files.get(path) for replica, files in journal.end.items()}
        if len(set(texts.values())) > 1:
            yield f"{path}: {texts}"


def skipped_files(journal: Round) -> Iterator[str]:
    """A file of a skipped kind is never recorded."""
    for path, home in journal.private.items():
        holders = [replica for replica, files in journal.end.items() if path in files]
        if holders != [home]:
            yield f"{path}: written on {home}, and now on {holders}"
        if tokens(journal.histories[path]):
            yield f"{path}: its text was recorded"


def refuse_repeated_keys(pairs: list[tuple[str, Any]]) -> None:
    if len(dict(pairs)) < len(pairs):
        raise ValueError("a key is there twice")


def valid_json(journal: Round) -> Iterator[str]:
    looks = [*journal.looks, *journal.end.items()]
    texts = {(path, text): replica for replica, files in looks for path, text in files.items() if path.endswith(".json")}
    for (path, text), replica in texts.items():
        try:
            json.loads(text, object_pairs_hook=refuse_repeated_keys)
        except ValueError as error:
            yield f"{path}: on {replica}, {error}: {text!r}"


def queue_order(journal: Round) -> Iterator[str]:
    """No task is ready before the one that its author named is done."""
    for tasks in journal.task_lists:
        states = dict(tasks)
        for title, state in tasks:
            dependency = journal.depends.get(title)
            if dependency and state == "ready" and states.get(dependency) != "done":
                yield f"{QUEUE}: {title} is ready while {dependency} is {states.get(dependency)}"


def queue_lines(journal: Round) -> Iterator[str]:
    """Each line is one task."""
    for title in journal.depends:
        states = [state for its_title, state in journal.task_lists[-1] if its_title == title]
        right = [["done"]] if title in journal.ticked else [["ready"], ["waiting"]]
        if states not in right:
            yield f"{QUEUE}: the tasks for {title} are {states}"
        for replica, files in journal.end.items():
            if title not in journal.ticked and title not in files[QUEUE]:
                yield f"{QUEUE}: {title} is missing on {replica}"


def breaches(journal: Round) -> Iterator[str]:
    for rule in (convergence, skipped_files, valid_json, queue_order, queue_lines):
        for breach in rule(journal):
            yield f"{rule.__name__}: {breach}"

    for path in shared_paths(journal):
        story = Story(journal, path)
        for file_rule in FILE_RULES:
            for breach in file_rule(story):
                yield f"{file_rule.__name__}: {path}: {breach}"
