"""The rules for accidents. Each accident names the one that applies to it; the last two apply to all."""

from typing import Iterator

from files_accident_journal import Accident, Look
from files_journal import TOKEN, tokens


def without_later(accident: Accident, path: str, text: str | None) -> str | None:
    """If the later line comes to stand below a title, the merge gives it a blank line."""
    if not text or path not in accident.later:
        return text
    line = accident.later[path]
    return text.replace(f"\n\n{line}", f"\n{line}").replace(line, "", 1)


def changes(accident: Accident, look: Look, replicas: list[str]) -> Iterator[str]:
    """Where these replicas differ from the files before the accident, with the later lines."""
    for replica in replicas:
        for path in accident.left:
            text = look.files[replica].get(path)
            lacks_later = accident.later.get(path, "") not in (text or "")
            if lacks_later or without_later(accident, path, text) != accident.before.get(path):
                yield f"{path} on {replica} is {text!r}, not {accident.before.get(path)!r}"


def other_replicas(accident: Accident) -> list[str]:
    return [replica for replica in accident.after.files if replica != accident.replica]


def unapplied(accident: Accident, look: Look) -> Iterator[str]:
    for replica, files in look.files.items():
        for path, left in accident.left.items():
            if without_later(accident, path, files.get(path)) != left:
                yield f"{path} on {replica} is {files.get(path)!r}, although it was left as {left!r}"


def large_removals_are_reported(accident: Accident) -> Iterator[str]:
    yield from unapplied(accident, accident.after)
    for replica, cases in accident.after.cases.items():
        if len(cases) != 1 or set(cases[0].files) & set(accident.before) != set(accident.left):
            yield f"{replica} has no single item for {sorted(accident.left)}, but {[case.title for case in cases]}"
            return
        if f" on {accident.replica} " not in cases[0].title:
            yield f"the item does not name {accident.replica}: {cases[0].title}"

    if accident.answer == "restore":
        yield from changes(accident, accident.end, list(accident.end.files))
    else:
        yield from unapplied(accident, accident.end)


def no_edit_is_not_shared(accident: Accident) -> Iterator[str]:
    yield from changes(accident, accident.after, other_replicas(accident))

    cases = accident.after.cases[accident.replica]
    names_all = sum(len(case.files) for case in cases) < 100  # an item lists no more
    for path, left in accident.left.items():
        if accident.after.files[accident.replica].get(path) != left:
            yield f"{path} did not stay as {left!r} on {accident.replica}"
        if names_all and not any(path in case.files and len(case.answers) > 1 for case in cases):
            yield f"no item on {accident.replica} offers both answers for {path}"

    yield from changes(accident, accident.end, list(accident.end.files))


def joining_adds_nothing_old(accident: Accident) -> Iterator[str]:
    yield from changes(accident, accident.after, list(accident.after.files))
    for path in accident.left:
        if accident.after.names_anywhere(path) != accident.must_ask:
            yield f"{path}: " + ("no item offers its unknown lines" if accident.must_ask else "an item has no reason")


def joining_can_be_undone(accident: Accident) -> Iterator[str]:
    for path, left in accident.left.items():
        missing = tokens(accident.before[path]) | tokens(left)
        for files in accident.after.files.values():
            missing -= tokens(files.get(path))
        if missing:
            yield f"{path}: {sorted(missing)} are in no combined text"
        if not accident.after.names_anywhere(path):
            yield f"{path} was combined without an item"
    yield from changes(accident, accident.end, list(accident.end.files))


def miscounted(accident: Accident) -> list[str]:
    """The tokens that the files had or got, and do not have exactly once now."""
    files = accident.after.files[accident.replica]
    shown = TOKEN.findall("".join(files.get(path, "") for path in accident.left))
    written = [*accident.left.values(), *(accident.before.get(path) for path in accident.left)]
    return sorted(token for token in set().union(*map(tokens, written)) if shown.count(token) != 1)


def saves_remove_only_shown_lines(accident: Accident) -> Iterator[str]:
    if wrong := miscounted(accident):
        yield f"{wrong} are gone, or there twice"


def copied_lines_come_once(accident: Accident) -> Iterator[str]:
    (path,) = accident.left
    if not accident.after.names_anywhere(path):
        yield from saves_remove_only_shown_lines(accident)


def alarms_have_reasons(accident: Accident) -> Iterator[str]:
    yield from unapplied(accident, accident.after)
    if any(path in accident.notes for path in accident.left):
        yield f"the writer was warned: {accident.notes!r}"
    for replica, cases in accident.after.cases.items():
        for text in [*accident.after.alarms[replica], *(case.title for case in cases)]:
            yield f"{replica} lists {text}, although the writer had seen all lines"


def other_files_stay(accident: Accident) -> Iterator[str]:
    # A large removal includes the files that its replica has deleted just before, and restores them too.
    reported = {path for case in accident.after.cases[accident.replica] if case.kind == "deletion" for path in case.files}
    for replica, files in accident.end.files.items():
        for path in sorted({*files, *accident.before} - set(accident.left) - (reported - set(accident.before))):
            if without_later(accident, path, files.get(path)) != accident.before.get(path):
                yield f"{path} on {replica} is {files.get(path)!r}, not {accident.before.get(path)!r}"


def answers_settle(accident: Accident) -> Iterator[str]:
    for replica, cases in accident.end.cases.items():
        for case in cases:
            yield f"{replica} still has {case.title!r}"
    for path in accident.left:
        texts = {replica: files.get(path) for replica, files in accident.end.files.items()}
        if len(set(texts.values())) > 1:
            yield f"{path}: {texts}"


OWN_RULES = {rule.__name__: rule for rule in (
    large_removals_are_reported, no_edit_is_not_shared, joining_adds_nothing_old, joining_can_be_undone,
    saves_remove_only_shown_lines, copied_lines_come_once, alarms_have_reasons)}


def breaches(accident: Accident) -> Iterator[str]:
    for rule in (OWN_RULES[accident.rule], other_files_stay, answers_settle):
        for breach in rule(accident):
            yield f"{rule.__name__}: {accident.name}: {breach}"
