#!/usr/bin/env python3
"""git_matrix.py - tries each of Git's commands in a shared folder. STRATA is the path of the program.

Machine a has a committed note and an uncommitted one. Each note has a shared line of every machine, which no commit
has. The remote's branch has a new commit of b, of another file. A command runs on a: alone, and with a line appended
to each note before or after it. Strata looks in between, or does not.

  After every command     The other machines have each shared line once.
                          The appended line reaches them, or a pending item on a names the note.
                          The files end the same whether or not Strata has looked.
  After an everyday one   Git has succeeded without a note, and the appended line arrives.
                          All machines end equal, and nothing is pending.
"""
import argparse
import sys
import time

from folder_world import COMMIT, QUEUE, World, chosen, names, new_parser, new_world, read_options, report

EVERYDAY = {
    "status": "git status",
    "commit": COMMIT,
    "amend": f"{COMMIT} && git commit --amend -m again",
    "commit-rebase": f"{COMMIT} && git pull --rebase && git push",
    "commit-merge": f"{COMMIT} && git pull --no-rebase && git push",
    "fetch-rebase": f"{COMMIT} && git fetch && git rebase",
    "pull": "git pull --no-rebase",
    "pull-named": "git pull --no-rebase origin main",
    "rebase-named": "git pull --rebase origin main",
    "stash-pull-pop": "git stash && git pull --no-rebase && git stash pop",
    "new-branch": "git switch -c topic",
    "unstage": "git reset",
}
TAKING_AWAY = {
    "stash": "git stash",
    "stash-untracked": "git stash -u",
    "stash-paths": "git stash push -- committed.md uncommitted.md",
    "reset": "git reset --hard",
    "reset-origin": "git reset --hard origin/main",
    "checkout": "git checkout -f",
    "restore": "git restore .",
    "restore-staged": "git restore --staged --worktree .",
    "detach": "git checkout -f --detach && git reset --hard",
    "clean": "git reset && git clean -fd",
}
COMMANDS = EVERYDAY | TAKING_AWAY
APPENDS = ["never", "before", "after"]
EXTENSIONS = {
    "third": "a third machine has lines too",
    "crossed": "the branch and the remote's branch have two merge bases",
    "renames": "b has renamed a committed file, without a commit",
    "deletions": "b has deleted one; with `web`, so has the web editor",
    "queue": "QUEUE.md is a further note, with a ticked task",
    "job": "the command runs in a job, and not on a",
    "services": "the machines run `strata sync --watch`",
    "web": "the remote's branch has a web edit, which b pulls after the command",
}

Files = dict[str, list[str] | None]  # the entries, by the path; None if the file is missing


def entry_for(note: str, words: str) -> str:
    return f"[ ] {words}" if note == QUEUE else words


class Case:
    def __init__(self, world: World, name: str) -> None:
        self.world = world
        self.name = name
        self.actor = "job" if world.has("job") else "a"
        self.others = [at for at in world.machines if at != self.actor]
        self.everyone = [self.actor, *self.others]
        self.notes = ["committed.md", "uncommitted.md"]
        if world.has("queue"):
            self.notes.append(QUEUE)
        self.expected: dict[str, set[str]] = {}
        self.deleted: list[str] = []

    def add(self, at: str, file: str, words: str) -> None:
        entry = entry_for(file, words)
        self.world.append(at, file, entry)
        self.expected.setdefault(file, set()).add(entry)

    def add_to_notes(self, at: str, words: str) -> None:
        for note in self.notes:
            self.add(at, note, words)

    def delete(self, at: str, file: str) -> None:
        self.world.run(at, f"rm {file}")
        del self.expected[file]
        self.deleted.append(file)

    def prepare_machines(self) -> None:
        world = self.world
        world.run(".", "mkdir a")
        self.add("a", "committed.md", "first")
        if world.has("queue"):
            self.add("a", QUEUE, "first")
        if world.has("renames"):
            self.add("a", "old-name.md", "gets another name")
        if world.has("deletions"):
            self.add("a", "deleted.md", "b needs it no more")
            self.add("a", "deleted-on-web.md", "out of date")

        world.share()
        if world.has("job"):
            world.start_job(self.actor)

    def prepare_commits(self) -> None:
        world = self.world
        if world.has("crossed"):
            for at in (self.actor, "b"):
                world.sync(at)
                self.add(at, "committed.md", f"crossed by {at}")
                world.sync(at)
            world.cross_merges(self.actor, "b")

        self.add("b", "other.md", "other")
        world.sync("b")
        world.git("b", "git add other.md && git commit -m other other.md && git push")

        if world.has("web"):
            world.clone("web")
            world.run("web", "sed -i '1i - from the web' committed.md")
            self.expected["committed.md"].add("from the web")
            if world.has("deletions"):
                self.delete("web", "deleted-on-web.md")
            world.git("web", f"{COMMIT} && git push")

    def prepare_edits(self) -> None:
        world = self.world
        self.add("a", "uncommitted.md", "first")
        for at in world.machines:
            world.sync(at)
            self.add_to_notes(at, f"of {at}")
            if at == "b":
                self.tidy_up(at)
            world.sync(at)
        world.sync(self.actor)

    def tidy_up(self, at: str) -> None:
        world = self.world
        if world.has("queue"):
            world.tick(at, "first")
            self.expected[QUEUE].remove("[ ] first")
            self.expected[QUEUE].add("[x] first")
        if world.has("renames"):
            world.run(at, "mv old-name.md new-name.md")
            self.expected["new-name.md"] = self.expected.pop("old-name.md")
            self.deleted.append("old-name.md")
        if world.has("deletions"):
            self.delete(at, "deleted.md")

    def act(self, append: str, looks: bool) -> None:
        world = self.world
        if world.has("services"):
            world.start_services()
            time.sleep(0.5)

        if append == "before":
            self.add_to_notes(self.actor, "appended")
            if looks:
                world.look(self.actor)

        if self.name in EVERYDAY:
            world.git(self.actor, COMMANDS[self.name])
        else:
            world.attempt(self.actor, COMMANDS[self.name])

        if append == "after":
            if looks:
                world.look(self.actor)
            self.add_to_notes(self.actor, "appended")

    def settle(self) -> None:
        world = self.world
        if world.has("web"):
            world.git("b", "git pull --no-rebase")
        if world.has("services"):
            time.sleep(1.5)
            world.stop_services()

        for at in self.everyone * 2:
            if at == "job" and self.name in TAKING_AWAY:
                world.attempt(at, "strata sync")  # it fails if a file is on hold
            else:
                world.sync(at)

    def check(self) -> None:
        world = self.world
        files = [*self.expected, *self.deleted]
        if self.name in EVERYDAY:
            pending = world.check_nothing_pending(self.everyone)
            equal = self.everyone
        else:
            pending = world.pending(self.actor)
            equal = self.others
            self.excuse_lines_on_hold(pending)

        for file in files:
            world.check_file("b", file, self.expected.get(file), pending)
            world.check_equal(equal, file)

    def excuse_lines_on_hold(self, pending: str) -> None:
        for note in self.notes:
            entry = entry_for(note, "appended")
            if names(pending, note) and entry not in self.world.entries("b", note):
                self.expected[note].discard(entry)

    def files(self) -> Files:
        return {
            f"{at}/{file}": self.world.entries(at, file) if self.world.exists(at, file) else None
            for at in self.everyone
            for file in [*self.expected, *self.deleted]
        }


def ways_to_look(name: str, append: str) -> list[bool]:
    if append == "never":
        return [False]
    if append == "before" and name in TAKING_AWAY:
        return [True]  # a line that Git takes away unseen cannot arrive
    return [False, True]


def play(options: argparse.Namespace, name: str, append: str) -> list[str]:
    faults = []
    endings = []
    for looks in ways_to_look(name, append):
        way = "with a look" if looks else "without a look"
        with new_world(options, f"{name}, append {append}, {way}") as world:
            case = Case(world, name)
            case.prepare_machines()
            case.prepare_commits()
            case.prepare_edits()
            case.act(append, looks)
            case.settle()
            case.check()
            endings.append(case.files())
        faults += [f"{way}: {fault}" for fault in world.faults]

    if len(endings) == 2:
        unseen, seen = endings
        for path in unseen:
            if unseen[path] != seen[path]:
                faults.append(f"the look matters: {path} is {seen[path]} with it, and {unseen[path]} without")
    return faults


def main() -> None:
    parser = new_parser(__doc__, EXTENSIONS)
    parser.add_argument("--commands", nargs="+", choices=COMMANDS, default=COMMANDS, metavar="NAME",
                        help="only these of: %(choices)s")
    parser.add_argument("--append", nargs="+", choices=APPENDS, default=APPENDS, help="only these cases")
    parser.add_argument("--seed", type=int, default=0, help="for --one")
    options = read_options(parser, EXTENSIONS)

    cases = chosen([(name, append) for name in options.commands for append in options.append], options)
    wrong_count = 0
    for name, append in cases:
        faults = play(options, name, append)
        report(f"--commands {name} --append {append}", faults)
        wrong_count += bool(faults)

    print(f"{wrong_count} of {len(cases)} cases are wrong")
    sys.exit(1 if wrong_count else 0)


if __name__ == "__main__":
    main()
