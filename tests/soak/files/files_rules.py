"""The rules for one shared file in one round. They merge nothing: they follow each token from its save to the end."""

import json
from typing import Iterator

from files_journal import TOKEN, Round, Save, tokens
from files_texts import ERRANDS


def superseded(saves: list[Save]) -> set[str]:
    """Two saves have replaced one line. If the replica of one then edits the other's version, its own older one goes."""
    replaced: list[set[str]] = []  # by each save, also through the lines that it removed
    found: set[str] = set()
    for save in saves:
        edited = [lines for earlier, lines in zip(saves, replaced) if earlier.added & save.removed]
        for own, lines in zip(saves, replaced):
            is_kept = own.replica == save.replica and not own.added & save.removed
            if is_kept and save.added and any(lines & rival for rival in edited):
                found |= own.added & tokens(save.base)
        replaced.append(save.removed.union(*edited))
    return found


class Story:
    def __init__(self, journal: Round, path: str) -> None:
        self.journal = journal
        self.path = path
        self.is_json = path.endswith(".json")
        self.start = journal.start.get(path)
        self.end = next(iter(journal.end.values())).get(path)
        self.saves = [save for save in journal.saves if save.path == path]
        self.deletions = [save for save in self.saves if save.text is None]
        self.items = [item for item in journal.items if item.path == path]

        self.written = tokens(self.start).union(*(save.added for save in self.saves))
        self.removed = {token for save in self.saves for token in save.removed}
        self.lost = self.written - self.removed - tokens(self.end) - superseded(self.saves)

    def has(self, *kinds: str) -> bool:
        return any(item.kind in kinds for item in self.items)

    def listed(self, *kinds: str) -> set[str]:
        return {token for item in self.items if item.kind in kinds for token in tokens(item.text)}

    def is_certain(self, save: Save) -> bool:
        """Strata was told which text the agent began from."""
        return save.hooked and not save.blind and save.replica not in self.journal.killed

    @property
    def certain(self) -> bool:
        return all(self.is_certain(save) for save in self.saves)

    @property
    def guessed(self) -> bool:
        return not self.certain and self.has("unseen")

    @property
    def asked(self) -> bool:
        """Strata asked about a deletion, and the operator had the file written again."""
        return bool(self.deletions) and self.has("vanished", "missing")

    @property
    def sequential(self) -> bool:
        """Each save began from the one before. If a text recurs, that shows only on a single replica."""
        texts = [self.start, *(save.text for save in self.saves)]
        chained = all(save.base == text and not save.stale for save, text in zip(self.saves, texts))
        bases = texts[:-1]
        return chained and (len(set(bases)) == len(bases) or len({save.replica for save in self.saves}) == 1)


def nothing_vanishes(story: Story) -> Iterator[str]:
    """A line that no writer has seen and removed is in the file or in a new pending item, unless its replica has a newer version."""
    for token in sorted(story.lost - story.listed("unseen", "conflict")):
        yield f"nobody removed {token}, and it is neither in the file nor listed"


def as_written(story: Story) -> Iterator[str]:
    """Saves that follow each other give the last text. Without hooks, a listed guess may keep more lines."""
    last = story.saves[-1].text if story.saves else story.start
    if not story.sequential or story.end == last or story.asked or (story.saves and last is None):
        return
    # A guess may keep more lines than were saved, but never fewer.
    if not story.guessed or not set((last or "").splitlines()) <= set((story.end or "").splitlines()):
        yield f"saved as {last!r}, and now {story.end!r}"


def no_guess_with_hooks(story: Story) -> Iterator[str]:
    """With hooks and without a kill, unseen lines stay. A save is listed only if others have changed its lines."""
    if not story.certain:
        return
    if story.lost and not story.is_json:
        yield f"{sorted(story.lost)} went, although no writer had seen and removed them"
    if story.has("unseen") and not any(is_overtaken(save, story) for save in story.saves):
        yield "a save is listed as a guess"


def is_overtaken(save: Save, story: Story) -> bool:
    """The agent saved lines that others had changed or moved since its read."""
    on_disk = iter((save.replaced or "").splitlines())
    return not all(line in on_disk for line in (save.base or "").splitlines())


def moves_lines(save: Save) -> bool:
    before = [token for token in TOKEN.findall(save.base or "") if token not in save.removed]
    after = [token for token in TOKEN.findall(save.text or "") if token not in save.added]
    return before != after


def written_again(story: Story) -> set[str]:
    """A moved line is removed and added. Without hooks, an old line in a stale text is as good as typed again."""
    again: set[str] = set()
    for save in story.saves:
        if moves_lines(save):
            again |= tokens(save.text)
        elif not story.is_certain(save):
            again |= tokens(save.text) - tokens(save.replaced) - save.added
    return again


def removals_hold(story: Story) -> Iterator[str]:
    """No line comes back, unless a writer has saved it again, or it is listed."""
    removed = {token for save in story.saves if save.text is not None for token in save.removed}
    back = tokens(story.end) & removed - written_again(story) - story.listed("conflict")
    if back and not story.guessed:
        yield f"{sorted(back)} were removed, and are back"


def nothing_twice(story: Story) -> Iterator[str]:
    """No line doubles, unless a writer has saved it again, or it is listed."""
    # An earlier round, or the file's old name, has answered for what the first text has twice.
    first_text = story.start or "".join(save.text or "" for save in story.saves[:1])
    for token in sorted(tokens(story.end) - written_again(story) - story.listed("conflict")):
        most = max(1, first_text.count(token))
        if (story.end or "").count(token) > most:
            yield f"{token} is there twice"


def deletions_arrive(story: Story) -> Iterator[str]:
    """A deleted or renamed file goes everywhere, and stays in the history. Strata asks only after a pull."""
    if story.has("vanished", "missing", "held") and not story.journal.pulled:
        yield "Strata asks about it, although Git has not moved"
    if not story.deletions:
        return
    if story.sequential and story.saves[-1].text is None and story.end is not None and not story.asked:
        yield "it was deleted, and is still there"
    for deletion in story.deletions:
        if not deletion.removed <= tokens(story.journal.histories[story.path]):
            yield "history lacks the deleted text"


def unseen_edit_returns(story: Story) -> Iterator[str]:
    """An edit that a deletion had not seen brings the file back, with a pending item."""
    if len(story.deletions) != 1 or story.asked or any(save.replaced is None for save in story.saves):
        return
    unseen = story.written - story.removed - story.listed("unseen", "conflict")
    if unseen and story.end is None:
        yield f"it stays deleted, although the deletion had not seen {sorted(unseen)}"
    elif unseen and not story.has("returned"):
        yield "it came back without a pending item"


def entries_stay_together(story: Story) -> Iterator[str]:
    for entry in (save.entry for save in story.saves if save.entry):
        edited = any(entry in (save.base or "") and entry not in (save.text or "") for save in story.saves)
        if not edited and tokens(entry) <= tokens(story.end) and entry not in (story.end or ""):
            yield f"{entry!r} is torn apart"


def headings(text: str | None) -> set[tuple[str, str]]:
    """Each token of an ordinary line, with the heading above it."""
    found, heading = set(), ""
    for line in (text or "").splitlines():
        if line.startswith("#"):
            heading = line
        else:
            found |= {(token, heading) for token in tokens(line)}
    return found


def headings_hold(story: Story) -> Iterator[str]:
    """A line under another heading is listed."""
    meant = headings(story.start)
    for save in story.saves:
        meant |= headings(save.text) - headings(save.base)
    for token, heading in sorted(headings(story.end) - meant):
        if token not in story.listed("conflict", "unseen"):
            yield f"nobody put {token} under {heading!r}, and it is not listed"


def changed_keys(save: Save) -> list[str]:
    before, after = json.loads(save.base or "{}"), json.loads(save.text or "{}")
    return [key for key in {*before, *after} if before.get(key) != after.get(key)]


def json_keys_merge(story: Story) -> Iterator[str]:
    """Changes of different keys merge."""
    if not story.is_json or not story.certain or story.deletions:
        return
    keys = [key for save in story.saves for key in changed_keys(save)]
    if len(set(keys)) == len(keys) and story.has("conflict"):
        yield "the saves changed different keys, and a conflict is open"
    for save in story.saves:
        saved = json.loads(save.text or "{}")
        for key in changed_keys(save):
            if keys.count(key) == 1 and tokens(str(saved.get(key))) & story.lost:
                yield f"only one save changed {key}, and its value is gone: {story.end!r}"


def errands_as_left(story: Story) -> Iterator[str]:
    """An errand has one writer, and stays as that has left it. Only a listed guess may bring it back."""
    if story.path != ERRANDS:
        return
    for replica in story.journal.end:
        line = f"- errand of {replica}\n"
        saves = [save for save in story.saves if save.replica == replica]
        left = [story.start, *(save.text for save in saves)]
        found = [*(save.base for save in saves), story.end]
        for earlier, later in zip(left, found):
            gain = (later or "").count(line) - (earlier or "").count(line)
            if gain < 0 or (gain > 0 and not story.guessed):
                yield f"{replica} left {earlier!r}, and then found {later!r}"


FILE_RULES = (nothing_vanishes, as_written, no_guess_with_hooks, removals_hold, nothing_twice, deletions_arrive,
              unseen_edit_returns, entries_stay_together, headings_hold, json_keys_merge, errands_as_left)
