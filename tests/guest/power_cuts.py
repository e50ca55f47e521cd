#!/usr/bin/env -S python3 -B
"""Cuts the guest's power again and again, while ann and bob edit a shared folder and their services sync it.

A text is one line. It has *arrived* once the host has seen it in the folder of the user who has not written it.
No edit removes a line, so after each cut:

  - a new note of each user reaches the other one, without any command of Strata;
  - both folders have every text that has ever arrived, and a note that has arrived without zeros has got none;
  - both folders have the same notes.

Then it cuts the power while bob joins a folder of many notes. After he has run `share` again, both users must have
exactly the notes that ann wrote, and no pending item.

The writers never flush, and only the host keeps the evidence. A cut loses the guest's page cache. It does not
lose or reorder the writes that a disk has accepted.
"""
import argparse
import itertools
import json
import random
import re
import shlex
import sys
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from guest import PATIENCE_S, POLL_S, Guest, PowerIsOff, User, comes_true, two_users

FOLDER = "notes"
COMMON_NOTE = "MEMORY.md"  # both users append to it; every other note has one author
ZERO = "@"  # stands for a zero byte
NEW_NOTE = 'echo "$line" >"$note"'
APPEND = 'echo "$line" >>"$note"'
EDITS = [
    APPEND,
    'old=$(cat "$note"); printf "%s\\n" "$line" "$old" >"$note"',  # truncates the file, and writes it again
    'old=$(cat "$note"); printf "%s\\n" "$line" "$old" 1<>"$note"',  # writes over the old bytes
    '{ cat "$note"; echo "$line"; } >.draft; mv .draft "$note"',  # saves by rename
]
RECENT_NOTES = 8  # a user edits only its latest notes, so the edits of several boots meet
JOINED_FOLDER = "archive"
JOINED_NOTES = 600  # a join flushes them in three groups

Notes = dict[str, str]  # the content, by the file's name


@dataclass(frozen=True)
class Text:
    author: str
    note: str
    line: str

    def is_in(self, notes: Notes) -> bool:
        return self.line in notes.get(self.note, "")


@dataclass
class Counts:
    cuts: int = 0
    written: int = 0
    arrived: set[Text] = field(default_factory=set)
    lost: set[Text] = field(default_factory=set)
    zeroed: set[str] = field(default_factory=set)
    differing: set[str] = field(default_factory=set)
    failures_to_resume: int = 0
    joins: int = 0
    damaged_joins: int = 0

    def has_faults(self) -> bool:
        return bool(self.lost or self.zeroed or self.differing or self.failures_to_resume or self.damaged_joins)

    def __str__(self) -> str:
        return (f"cuts: {self.cuts}, texts written: {self.written}, arrived: {len(self.arrived)}, lost: {len(self.lost)}, "
                f"notes with zeros: {len(self.zeroed)}, notes that differ: {len(self.differing)}, "
                f"failures to resume: {self.failures_to_resume}, interrupted joins: {self.joins}, damaged: {self.damaged_joins}")


class SharedFolder:
    """One workspace, from `share` on."""

    def __init__(self, guest: Guest, counts: Counts, chance: random.Random, patience_s: int) -> None:
        self.guest, self.counts, self.chance, self.patience_s = guest, counts, chance, patience_s
        self.users = two_users(guest)
        self.texts: list[Text] = []
        self.folders: dict[str, Notes] = {}  # by user, as of the last look
        self.first_arrivals: Notes = {}  # a cut can tear a new note before Strata has any text of it

    def write(self, user: User, edits: list[tuple[str, str]]) -> list[Text]:
        """Each edit is a note and a command."""
        script, texts = [f"cd {FOLDER}"], []
        for note, command in edits:
            self.counts.written += 1
            texts.append(Text(user.name, note, f"- {user.name} wrote text {self.counts.written}."))
            script.append(f"note={note} line={shlex.quote(texts[-1].line)}; {command}")
        self.texts += texts
        user.run_unseen("\n".join(script))
        return texts

    def new_note(self, user: User) -> tuple[str, str]:
        return f"{user.name}-{self.counts.written + 1}.md", NEW_NOTE

    def some_edits(self, user: User) -> list[tuple[str, str]]:
        written = dict.fromkeys(text.note for text in self.texts if text.author == user.name and text.note != COMMON_NOTE)
        recent = [note for note in written if note in self.folders[user.name]][-RECENT_NOTES:]
        self.chance.shuffle(recent)
        edits = [self.new_note(user), (COMMON_NOTE, APPEND), *zip(recent, EDITS)]
        return self.chance.sample(edits, min(len(edits), 4))

    def look(self) -> None:
        """Reads both folders, which flushes nothing, and notes what has arrived."""
        listing = self.guest.run(f"cd /home; tail -v -n +1 */{FOLDER}/*.md 2>/dev/null | tr '\\0' {ZERO}")
        self.folders = {user.name: {} for user in self.users}
        for name, note, content in re.findall(rf"^==> (\w+)/{FOLDER}/(\S+) <==$(.*?)(?=^==> |\Z)", listing, re.M | re.S):
            self.folders[name][note] = content.strip("\n")

        for name, notes in self.folders.items():
            for text in self.texts:
                if text.author != name and text.is_in(notes):
                    self.counts.arrived.add(text)
                    self.first_arrivals.setdefault(text.note, notes[text.note])

    def new_notes_travel_both_ways(self) -> bool:
        texts = [text for user in self.users for text in self.write(user, [self.new_note(user)])]

        def have_arrived() -> bool:
            self.look()
            return self.counts.arrived.issuperset(texts)

        return comes_true(have_arrived, self.patience_s)

    def edit_until_the_power_fails(self) -> None:
        """Most cuts come just after a text has arrived. The others come at any point of the first edits and syncs."""
        waits_for_arrival = self.chance.random() < 0.75
        cut = threading.Timer(self.chance.uniform(0, 3 if waits_for_arrival else 8), self.guest.cut_power)
        deadline = time.monotonic() + self.patience_s
        turns = itertools.cycle(self.chance.sample(self.users, 2))
        texts: list[Text] = []
        try:
            while True:
                is_due = not waits_for_arrival or not self.counts.arrived.isdisjoint(texts) or time.monotonic() > deadline
                if is_due and cut.ident is None:
                    cut.start()
                user = next(turns)
                texts += self.write(user, self.some_edits(user))
                time.sleep(self.chance.uniform(0, 2 * POLL_S))
                self.look()
        except PowerIsOff:
            if cut.ident is None:
                raise
            cut.join()
        self.counts.cuts += 1

    def new_faults(self) -> Iterator[tuple[str, Text | str]]:
        """Each is a kind and its subject. A fault counts only after the cut that has caused it."""
        kept_so_far = self.counts.arrived - self.counts.lost
        for text in self.texts:
            if text in kept_so_far and not all(text.is_in(notes) for notes in self.folders.values()):
                yield "lost", text
        for note in sorted({note for note, first in self.first_arrivals.items() if ZERO not in first} - self.counts.zeroed):
            if any(ZERO in notes.get(note, "") for notes in self.folders.values()):
                yield "has zeros", note
        for note in sorted({note for notes in self.folders.values() for note in notes} - self.counts.differing):
            if len({notes.get(note) for notes in self.folders.values()}) > 1:
                yield "differs", note

    def count_faults(self) -> None:
        for kind, subject in list(self.new_faults()):
            if isinstance(subject, Text):
                self.counts.lost.add(subject)
            else:
                (self.counts.zeroed if kind == "has zeros" else self.counts.differing).add(subject)
            note = subject.note if isinstance(subject, Text) else subject
            print(f"    {kind}: {subject}")
            for name, notes in self.folders.items():
                print(f"        {name} has {notes.get(note)!r:.300}")

    def resumes(self) -> bool:
        # The first new notes may overtake a repair, but the second ones cannot.
        if not self.new_notes_travel_both_ways():
            return False
        return not any(self.new_faults()) or self.new_notes_travel_both_ways()

    def show_services(self) -> None:
        for user in self.users:
            command = f"journalctl --user -b -n 10 -u 'strata-sync-*'; strata -C {FOLDER} status; strata -C {FOLDER} pending"
            print(f"{user.name}$ {command}\n{user.attempt(command).output}")


def set_up(guest: Guest) -> None:
    """Ends with a clean shutdown, which puts the package, the keys and the units on disk before the first text is written."""
    guest.write_disks()
    guest.boot()
    guest.install("new")
    guest.create_repository(FOLDER)

    ann, bob = two_users(guest)
    ann.run_unseen(f"mkdir {FOLDER} && echo '# Memory' >{FOLDER}/{COMMON_NOTE}")
    for user in (ann, bob):
        user.set_up_deploy_key(FOLDER, FOLDER)
        user.share(FOLDER, FOLDER)
    guest.shut_down()


def cut_repeatedly(folder: SharedFolder, cuts: int) -> None:
    """Ends early if syncing does not resume. The remaining cuts then need fresh disks."""
    counts = folder.counts
    while counts.cuts < cuts:
        folder.edit_until_the_power_fails()
        folder.guest.boot()
        has_resumed = folder.resumes()
        folder.count_faults()
        counts.failures_to_resume += not has_resumed
        print(counts, flush=True)
        if not has_resumed:
            folder.show_services()
            return


def checksums(user: User) -> str:
    """Of all files in the joined folder's notes, and so also of any that a join has left behind."""
    return user.run_unseen(f"cd {JOINED_FOLDER}; find notes -type f -exec cksum {{}} + | sort -k 3")


def set_up_join(guest: Guest) -> str:
    """Ends with a clean shutdown, when only ann has the notes. Returns their checksums."""
    guest.copy_disks("fresh", "disk")
    guest.boot()
    guest.create_repository(JOINED_FOLDER)

    ann, bob = two_users(guest)
    ann.run_unseen(f"mkdir -p {JOINED_FOLDER}/notes; "
                   f'for n in $(seq {JOINED_NOTES}); do echo "- note $n" >{JOINED_FOLDER}/notes/$n.md; done')
    for user in (ann, bob):
        user.set_up_deploy_key(JOINED_FOLDER, JOINED_FOLDER)
    ann.share(JOINED_FOLDER, JOINED_FOLDER)
    written = checksums(ann)
    guest.shut_down()
    return written


def cut_during_join(guest: Guest, chance: random.Random) -> None:
    """The cut comes soon after the folder has a random number of names, of notes or of texts that await their flush."""
    _, bob = two_users(guest)
    bob.run_unseen(f"cd {JOINED_FOLDER}; setsid -f strata share git@localhost:{JOINED_FOLDER}.git --name {bob.machine} --yes "
                   "</dev/null >../join.log 2>&1")
    name_count = chance.randint(1, JOINED_NOTES)
    bob.run_unseen(f'until [ "$(ls -A {JOINED_FOLDER}/notes 2>/dev/null | wc -l)" -ge {name_count} ]; do sleep 0.2; done')
    time.sleep(chance.uniform(0, 1))
    guest.cut_power()


def faults_of_join(guest: Guest, written: str) -> Iterator[str]:
    """Completes the join. Bob syncs first, so that ann gets whatever his replica has taken for an edit."""
    ann, bob = two_users(guest)
    answer = bob.attempt(f"cd {JOINED_FOLDER} && strata share git@localhost:{JOINED_FOLDER}.git --name {bob.machine} --yes")
    if answer.code != 0:
        yield f"the join does not resume:\n{answer.output}"
        return

    for user in (bob, ann):
        user.run(f"strata -C {JOINED_FOLDER} sync")
        differing = set(checksums(user).splitlines()) ^ set(written.splitlines())
        if differing:
            yield f"{user.name} has other notes than ann wrote: {sorted(differing)[:10]}"
        pending = json.loads(user.run_unseen(f"strata -C {JOINED_FOLDER} pending --json 2>/dev/null"))["data"]["cases"]
        if pending:
            yield f"{user.name} has pending items: {pending!r:.300}"


def cut_joins(guest: Guest, counts: Counts, chance: random.Random, joins: int) -> None:
    written = set_up_join(guest)
    guest.copy_disks("disk", "unjoined")
    while counts.joins < joins:
        guest.copy_disks("unjoined", "disk")
        guest.boot()
        cut_during_join(guest, chance)
        guest.boot()
        faults = list(faults_of_join(guest, written))
        guest.cut_power()

        counts.joins += 1
        counts.damaged_joins += bool(faults)
        for fault in faults:
            print(f"    {fault}")
        print(counts, flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("work", type=Path, help="a directory for the disks and the logs")
    parser.add_argument("package", type=Path, help="the Debian package of strata")
    parser.add_argument("--cuts", type=int, default=20, help="during edits")
    parser.add_argument("--joins", type=int, default=4, help="the cuts during a join")
    parser.add_argument("--patience", type=int, default=PATIENCE_S, help="the seconds within which syncing must resume")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="of the edits and pauses; the timing still varies")
    args = parser.parse_args()
    print(f"seed {args.seed}", flush=True)

    counts, chance = Counts(), random.Random(args.seed)
    with Guest(args.work, args.package) as guest:
        set_up(guest)
        guest.copy_disks("disk", "fresh")
        while counts.cuts < args.cuts:
            guest.copy_disks("fresh", "disk")
            guest.boot()
            folder = SharedFolder(guest, counts, chance, args.patience)
            if not folder.new_notes_travel_both_ways():
                folder.show_services()
                sys.exit("the folder does not sync, even before a cut")
            cut_repeatedly(folder, args.cuts)
            guest.cut_power()
        if args.joins > 0:
            cut_joins(guest, counts, chance, args.joins)

    print(f"{'FAILED' if counts.has_faults() else 'passed'}: {counts}")
    return int(counts.has_faults())


if __name__ == "__main__":
    sys.exit(main())
