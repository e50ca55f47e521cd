#!/usr/bin/env python3
"""git_histories.py - random histories of machines that share a folder and use Git in it. STRATA is the program.

Every line, key and task is unique, and each writer reads a file before it saves it. So no edits conflict, and the
right result is known. Only errands recur, and each has one writer. A seed repeats the steps, unless services run.

habits:
  none     nobody uses Git
  one      one machine commits and pushes
  rebase   all machines commit, pull with a rebase, and push
  merge    the same, with a merge
  web      one machine does so, and a clone without Strata commits too

faults, which are "silent" if no pending item names the file:
  lost     an entry that nobody removed is missing
  revived  a removed entry or file is back
  doubled  an entry appears twice
  differ   the machines end with different files
  stops    a command has failed
  note     a command of Git has printed a note of Strata
  asks     something is pending
"""
import argparse
import random
import sys
import time
from collections import Counter

from folder_world import COMMIT, QUEUE, World, chosen, new_parser, new_world, read_options, report

HABITS = ["none", "one", "rebase", "merge", "web"]
ERRANDS = "errands.md"
EXTENSIONS = {
    "third": "a third machine",
    "crossed": "two machines merge each other's commits, and then merge with two bases",
    "renames": "files are created and renamed, also by the web editor",
    "deletions": "files are created and deleted, also by the web editor",
    "queue": "tasks are added to QUEUE.md, and ticked",
    "recurring": "each writer adds and removes its own errand in one file, so that texts recur",
    "job": "jobs edit, commit, pull and push",
    "services": "the machines run `strata sync --watch`",
    "all-pull": "in the habit `web`, every machine pulls, with or without a commit",
    "named-pull": "some pulls name `origin main`, and so fetch no records",
    "fetch": "some pulls are a fetch, and then a rebase or merge",
    "undeclared": "some edits come without `track --seen`, unless a service could write meanwhile",
}


class History:
    def __init__(self, world: World, habit: str, seed: int) -> None:
        self.world = world
        self.habit = habit
        self.dice = random.Random(seed)
        self.errand_dice = random.Random(f"errands {seed}")  # so the other steps of a seed stay as they are
        self.step = 0
        self.expected: dict[str, set[str]] = {}
        self.deleted: list[str] = []
        self.job: str | None = None
        # Git rightly stops if one commit deletes a file that another edits or renames.
        # So only cards are deleted or renamed: nobody edits a card, and each goes at most once.
        self.cards: list[str] = []

    def chance(self, probability: float) -> bool:
        return self.dice.random() < probability

    def sometimes(self, extension: str) -> bool:
        return self.world.has(extension) and self.chance(0.5)

    def new_entry(self, at: str) -> str:
        return f"{at} {self.dice.getrandbits(24):06x} {self.step}"

    def create(self, at: str, file: str, entries: list[str]) -> None:
        self.world.write(at, file, entries)
        self.expected[file] = set(entries)

    # --- edits

    def read_declared(self, at: str, file: str) -> list[str]:
        """If a service writes the file meanwhile, the declaration is of another text, so it is repeated."""
        world = self.world
        while world.exists(at, file):
            before = world.entries(at, file)
            world.run(at, f"strata track --seen {file} --agent {at}")
            entries = world.entries(at, file)
            if entries == before or at not in world.services:
                return entries
        return []

    def edit(self, at: str) -> None:
        """Without a declaration, a save is certain if it only adds, or only removes from a text that Strata knows."""
        world = self.world
        file = self.dice.choice(["MEMORY.md", "MEMORY.md", "state.json", f"memory/{at}-{self.step // 8}.md"])
        may_omit = world.has("undeclared") and at != "web" and at not in world.services
        declares = at != "web" and not (may_omit and self.chance(0.5))
        entries = self.read_declared(at, file) if declares else world.entries(at, file)

        if len(entries) <= 3 or not self.chance(0.35):
            entry = self.new_entry(at)
            entries.insert(self.dice.randint(0, len(entries)), entry)
            self.expected.setdefault(file, set()).add(entry)
            world.write(at, file, entries)
            return

        removed = self.dice.choice(entries)
        if may_omit and not declares:
            world.look(at)
            entries = world.entries(at, file)
        self.expected[file].discard(removed)
        world.write(at, file, [entry for entry in entries if entry != removed])
        if may_omit:
            world.look(at)  # or the next addition would be part of this save

    def toggle_errand(self, at: str) -> None:
        errand = f"errand of {at}"
        entries = self.world.entries(at, ERRANDS) if at == "web" else self.read_declared(at, ERRANDS)
        if entries.count(errand) != int(errand in self.expected[ERRANDS]):
            kind = "revived" if errand in entries else "lost"
            self.world.fault(f"{kind}: {at} reads {entries} in step {self.step}")

        self.expected[ERRANDS] ^= {errand}
        entries = [entry for entry in entries if entry != errand]
        if errand in self.expected[ERRANDS]:
            entries.append(errand)
        self.world.write(at, ERRANDS, entries)

    def add_card(self, at: str) -> None:
        card = f"cards/{self.dice.getrandbits(24):06x}.md"
        self.create(at, card, [self.new_entry(at) for _ in range(2)])
        self.cards.append(card)

    def remove_card(self, at: str, renames: bool) -> None:
        world = self.world
        if self.habit == "web" and self.chance(0.4):
            at = "web"
            world.git(at, "git pull")

        present = [card for card in self.cards if world.exists(at, card)]
        if present:
            card = self.dice.choice(present)
            self.cards.remove(card)
            self.deleted.append(card)
            entries = self.expected.pop(card)
            if renames:
                new_name = card.replace(".md", "-filed.md")
                world.run(at, f"mv {card} {new_name}")
                self.expected[new_name] = entries
            else:
                world.run(at, f"rm {card}")

            # If an uncommitted file left both the disk and the index unseen, Strata would have to ask.
            if not world.run(at, f"git ls-tree HEAD {card}").stdout:
                world.look(at)

        self.add_card(at)
        if at == "web":
            world.git(at, f"{COMMIT} && git push")

    def edit_queue(self, at: str) -> None:
        tasks = self.expected[QUEUE]
        still_open = [task for task in self.world.entries(at, QUEUE) if task in tasks and task.startswith("[ ]")]
        if still_open and self.chance(0.4):
            title = self.dice.choice(still_open).removeprefix("[ ] ")
            self.world.tick(at, title)
            tasks.remove(f"[ ] {title}")
            tasks.add(f"[x] {title}")
        else:
            task = f"[ ] {self.new_entry(at)}"
            self.world.append(at, QUEUE, task)
            tasks.add(task)

    # --- Git

    def pull(self, at: str) -> None:
        merges = self.habit == "merge"
        command = "git pull --no-rebase" if merges else "git pull --rebase"
        if self.sometimes("named-pull"):
            command += " origin main"
        elif self.sometimes("fetch"):
            command = "git fetch && git merge" if merges else "git fetch && git rebase"
        self.world.git(at, command)

    def back_up(self, at: str) -> None:
        world = self.world
        world.git(at, COMMIT)
        if self.habit != "one" or world.has("job") or world.has("crossed"):
            self.pull(at)
        world.git(at, "git push")

    def use_git(self, at: str) -> None:
        if self.habit in ("rebase", "merge"):
            self.back_up(at)
        elif self.habit == "web" and self.world.has("all-pull"):
            self.back_up(at)
            for other in self.world.machines:
                if other != at and self.chance(0.7):
                    self.pull(other)
        elif self.habit != "none":
            self.back_up("a")

    def edit_on_web(self) -> None:
        self.world.git("web", "git pull")
        self.edit("web")
        if self.world.has("recurring"):
            self.toggle_errand("web")
        self.world.git("web", f"{COMMIT} && git push")

    def cross_merges(self) -> None:
        pair = self.dice.sample(self.world.machines, 2)
        for at in pair:
            self.edit(at)
        self.world.cross_merges(*pair)
        for at in pair:
            self.edit(at)
            self.world.git(at, f"{COMMIT} && git pull --no-rebase && git push")

    def advance_job(self) -> None:
        """Starts a job, or ends the one that runs. The machines work in between."""
        if self.job is None:
            self.job = f"job-{self.step}"
            self.world.start_job(self.job)
            self.edit(self.job)
            if self.chance(0.5):
                self.world.sync(self.job)
            return

        self.edit(self.job)
        if self.habit != "none":
            self.back_up(self.job)
        self.world.sync(self.job)
        self.job = None

    # --- the history

    def begin(self) -> None:
        world = self.world
        for file in ("MEMORY.md", "state.json"):
            self.create("a", file, [f"first {file[0]}{n}" for n in range(5)])
        if world.has("recurring"):
            self.create("a", ERRANDS, ["first errand"])
        if world.has("queue"):
            self.create("a", QUEUE, ["[ ] first task"])
        if world.has("renames") or world.has("deletions"):
            self.create("a", "cards/index.md", ["the folder stays"])
            for _ in range(3):
                self.add_card("a")

        world.share()
        if self.habit == "web":
            world.clone("web")
        world.exchange()
        if world.has("services"):
            world.start_services()

    def take_step(self, at: str) -> None:
        kind = self.dice.random()
        if kind < 0.6:
            self.edit(at)
            if self.chance(0.7):
                self.sync_or_wait(at)
        elif kind < 0.75:
            self.sync_or_wait(at)
        elif kind < 0.85 and self.habit == "web":
            self.edit_on_web()
        else:
            self.use_git(at)

    def sync_or_wait(self, at: str) -> None:
        if self.sometimes("services"):
            time.sleep(self.dice.random())
        else:
            self.world.sync(at)

    def take_extra_steps(self, at: str) -> None:
        has = self.world.has
        if has("renames") and self.chance(0.12):
            self.remove_card(at, renames=True)
        if has("deletions") and self.chance(0.12):
            self.remove_card(at, renames=False)
        if has("queue") and self.chance(0.3):
            self.edit_queue(at)
        if has("recurring") and self.errand_dice.random() < 0.5:
            self.toggle_errand(at)
        if has("job") and self.chance(0.15):
            self.advance_job()
        if has("crossed") and self.habit != "none" and self.chance(0.08):
            self.cross_merges()

    def end(self) -> None:
        if self.job is not None:
            self.advance_job()
        self.world.stop_services()
        self.world.exchange()
        if self.habit == "web":
            self.use_git("a")
            self.world.exchange()
        self.world.exchange()

    def check(self) -> None:
        world = self.world
        pending = world.check_nothing_pending(world.machines)
        for file in [*self.expected, *self.deleted]:
            world.check_file("a", file, self.expected.get(file), pending)
            world.check_equal(world.machines, file)


def play(options: argparse.Namespace, habit: str, seed: int) -> list[str]:
    with new_world(options, f"{habit}, seed {seed}") as world:
        history = History(world, habit, seed)
        history.begin()
        while history.step < options.steps:
            world.show(f"--- step {history.step}")
            at = history.dice.choice(world.machines)
            history.take_step(at)
            history.take_extra_steps(at)
            if options.calm:
                world.exchange()
            history.step += 1
        history.end()
        history.check()
    return world.faults


def main() -> None:
    parser = new_parser(__doc__, EXTENSIONS)
    parser.add_argument("--habits", nargs="+", choices=HABITS, default=HABITS, metavar="NAME", help="only these")
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--count", type=int, default=1, help="the number of seeds for each habit")
    parser.add_argument("--steps", type=int, default=24, help="the length of a history")
    parser.add_argument("--calm", action="store_true", help="all machines sync after each step")
    options = read_options(parser, EXTENSIONS)

    exit_code = 0
    for habit in chosen(options.habits, options):
        kinds: Counter[str] = Counter()
        wrong_count = 0
        for seed in range(options.seed, options.seed + options.count):
            faults = play(options, habit, seed)
            report(f"--habits {habit} --seed {seed}", faults)
            kinds.update({fault.partition(":")[0] for fault in faults})
            wrong_count += bool(faults)

        details = "".join(f"; {kind} {count}" for kind, count in sorted(kinds.items()))
        print(f"{habit}: {wrong_count} of {options.count} seeds went wrong{details}")
        if wrong_count:
            exit_code = 1
    sys.exit(exit_code)


if __name__ == "__main__":
    main()
