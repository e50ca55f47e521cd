#!/usr/bin/env python3
"""git_undos.py - one machine edits, commits and undoes its work faster than Strata looks. STRATA is the program.

Nobody else writes. So after a sync, each file must be on both machines as the user has left it, unless a pending
item names it.
"""
import json
import random
import sys

from folder_world import World, names, new_parser, new_world, read_options, report

# Fewer than a mass deletion, which would put all of them on hold.
NOTES = [f"note{number}" for number in range(9)]
EDITS = [
    "true",
    "echo '- {word}' >>{file}",
    "sed -i '$a - {word}' {file}",
    "sed -i '$d' {file}",
    "sed -i 's/open$/done/; t; s/done$/open/' {file}",
    "rm {file}",
    "git rm -f {file}",
    "mv {file} {other}",
    "git mv {file} {other}",
    "cp {file} {other}",
]
EXTENSIONS = {"recurring": "each note has one errand that comes and goes, so saves equal committed and shared texts"}
RECURRING_EDITS = [
    "true",
    "grep -q errand {file} || echo '- errand' >>{file}",
    "grep -q errand {file} || sed -i '$a - errand' {file}",
    "sed -i /errand/d {file}",
    "grep -v errand {file} >../text && cat ../text >{file}",
]
COMMIT = "git add -A && git commit -m {word}"
KEEPS = [
    COMMIT,
    COMMIT,
    COMMIT,
    "git add -A",
    "git commit -am {word}",
    "git commit -a --amend --allow-empty --no-edit",
    "git stash && git stash pop",
    "strata status",
]
UNDOS = [
    "true",
    "git reset --hard",
    "git reset --hard HEAD~",
    "git reset HEAD~",
    "git reset --soft HEAD~",
    "git revert --no-edit HEAD",
    "git restore .",
    "git checkout HEAD~ -- .",
    "git stash",
    "git switch main",
    "git switch main && git merge try",
]


def read_notes(world: World, at: str) -> dict[str, list[str]]:
    return {path.name: world.entries(at, path.name) for path in (world.top / at).glob("note*")}


def edit(world: World, dice: random.Random, note: str, step: int) -> None:
    file, other = f"{note}.md", f"{note}-other.md"
    if not world.exists("a", file):
        file, other = other, file
    edits = RECURRING_EDITS if world.has("recurring") else EDITS
    world.attempt("a", dice.choice(edits).format(file=file, other=other, word=f"{note} step {step}"))


def work(world: World, dice: random.Random, undo: str, goes_on: bool) -> None:
    """A command may fail, as when there is nothing to commit."""
    if world.has("recurring"):
        for note in NOTES[::2]:
            world.append("a", f"{note}.md", "errand")
        world.look("a")
    if "switch" in undo:
        world.run("a", "git switch -c try")
    for step in range(dice.randint(1, 3)):
        for note in NOTES:
            edit(world, dice, note, step)
        world.attempt("a", dice.choice(KEEPS).format(word=step))

    world.attempt("a", undo)
    if goes_on:
        if dice.random() < 0.3:
            world.look("a")
        for note in NOTES:
            edit(world, dice, note, step + 1)
    if dice.random() < 0.3:
        world.attempt("a", dice.choice(KEEPS).format(word="last"))


def check(world: World) -> None:
    left = read_notes(world, "a")
    world.sync("a", "b")

    # The item about a large removal does not say that Strata is in doubt.
    cases = json.loads(world.run("a", "strata pending --json").stdout)["data"]["cases"]
    pending = json.dumps([case for case in cases if case["kind"] != "deletion"])
    for at in world.machines:
        found = read_notes(world, at)
        for file in sorted(left.keys() | found.keys()):
            if found.get(file) != left.get(file) and not names(pending, file):
                world.fault(f"{file} was left as {left.get(file)}, and is {found.get(file)} on {at}")


def main() -> None:
    parser = new_parser(__doc__, EXTENSIONS)
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--count", type=int, default=len(UNDOS), help="the number of seeds")
    parser.add_argument("--go-on", action="store_true", help="edit the files again after the undo")
    options = read_options(parser, EXTENSIONS)

    wrong_count = 0
    for seed in range(options.seed, options.seed + options.count):
        with new_world(options, f"seed {seed}") as world:
            for note in NOTES:
                world.write("a", f"{note}.md", [f"{note} {word}" for word in ("first", "open", "third", "last")])
            world.share()
            world.run("a", "git commit --allow-empty -m 'a commit to undo' && strata status")
            work(world, random.Random(seed), UNDOS[seed % len(UNDOS)], options.go_on)
            check(world)
        report(f"--seed {seed}", world.faults)
        wrong_count += bool(world.faults)
    if wrong_count:
        sys.exit(f"{wrong_count} of {options.count} seeds went wrong")


if __name__ == "__main__":
    main()
