#!/usr/bin/env python3
"""git_turns.py - machines take strict turns on shared files whose texts recur. STRATA is the program.

Nobody writes at the same time, so each turn must read what the turn before has left. A flag goes back and forth, errands
are added and removed, and an outbox fills and is drained. So a save often equals a committed text, as after
`git restore`. Half of the saves rename a new file. A seed repeats the turns, and ends at its first fault.

guards:
  sync     `strata sync` runs before and after each turn
  lock     each turn runs under `strata lock`

habits:
  none     nobody uses Git
  after    edit, commit, pull, push
  before   pull, edit, commit, push
  mixed    any of those in each turn
  reset    edit, unstage, commit, redo that commit, pull, push
  stash    stash, pull, pop, edit, commit, pull, push

faults:
  wrong    a file is not as the last turn has left it; "silent" if no pending item names it
  stops    a command has failed
  asks     something is pending
"""
import argparse
import itertools
import json
import random
import shlex
import sys

from folder_world import COMMIT, QUEUE, World, chosen, names, new_parser, new_world, read_options, report

GUARDS = ["sync", "lock"]
SCRIPTS = {
    "none": "{work}",
    "after": "{work} && {commit} && {pull} && git push",
    "before": "{pull} --autostash && {work} && {commit} && git push",
}
# These take turns with "none", which leaves texts that no commit has.
RARE_SCRIPTS = {
    "reset": "{work} && git reset && {commit} && git commit --allow-empty -m draft && git reset --soft HEAD~ && {pull} && git push",
    "stash": "git stash && {pull} && (! git rev-parse -q --verify refs/stash || git stash pop) && " + SCRIPTS["after"],
}
HABITS = [*SCRIPTS, "mixed", *RARE_SCRIPTS]
EXTENSIONS = {
    "third": "a third machine",
    "queue": "some turns also tick a task in QUEUE.md",
    "services": "the machines run `strata sync --watch`",
}

FLAG, TODO, STATE = "live.txt", "TODO.md", "state.json"
ERRANDS = ["buy milk", "call the plumber", "water the plants"]
MAILS = [f"outbox/{number}.txt" for number in range(3)]
TASKS = ["backup", "deploy", "invoice", "report"]

# A turn copies the files right before its edit. The copy is checked later, so that no pause gives Strata time to look.
READ = "rm -rf ../read && mkdir ../read && cp -R *.* ../read && mkdir ../read/outbox && cp outbox/* ../read/outbox"


class Truth:
    """What the last turn has left."""

    def __init__(self) -> None:
        self.colour = "blue"
        self.errands = ["pay the rent", "book the train"]
        self.worker_count = 1
        self.mails: set[str] = set()
        self.open_tasks = list(TASKS)

    def texts(self) -> dict[str, str]:
        """A file that is not listed must not exist."""
        return {
            FLAG: f"{self.colour}\n",
            TODO: "# Errands\n\n" + "".join(f"- {errand}\n" for errand in self.errands),
            STATE: json.dumps({"name": "shop", "workers": self.worker_count}, indent=2) + "\n",
            "outbox/README.md": "Mails that wait.\n",
        } | {mail: f"Dear customer {mail},\nyour order is ready.\n" for mail in self.mails}

    def tasks(self) -> list[str]:
        return sorted(f"[ ] {title}" if title in self.open_tasks else f"[x] {title}" for title in TASKS)

    def change(self, dice: random.Random) -> str:
        """Returns the file that has changed."""
        file = dice.choice([FLAG, TODO, TODO, STATE, dice.choice(MAILS)])
        if file == FLAG:
            self.colour = "green" if self.colour == "blue" else "blue"
        elif file == STATE:
            self.worker_count = self.worker_count % 3 + 1
        elif file in MAILS:
            self.mails ^= {file}
        elif (errand := dice.choice(ERRANDS)) in self.errands:
            self.errands.remove(errand)
        else:
            self.errands.append(errand)
        return file


def save_command(file: str, text: str | None, by_rename: bool) -> str:
    if text is None:
        return f"rm -f {file}"
    write = f"printf %s {shlex.quote(text)}"
    return f"{write} >../new && mv ../new {file}" if by_rename else f"{write} >{file}"


def check(world: World, folder: str, texts: dict[str, str], tasks: list[str], when: str) -> None:
    wrong = {}
    for file in sorted({*texts, *MAILS}):
        text = world.text(folder, file) if world.exists(folder, file) else None
        if text != texts.get(file):
            wrong[file] = f"{text!r} instead of {texts.get(file)!r}"
    if world.has("queue") and sorted(world.entries(folder, QUEUE)) != tasks:
        wrong[QUEUE] = f"{world.entries(folder, QUEUE)} instead of {tasks}"

    for file, difference in wrong.items():
        is_listed = any(names(world.pending(at), file) for at in world.machines)
        world.fault(f"wrong{'' if is_listed else ' (silent)'}: {when}, {file} has {difference}")


def choose_script(habit: str, dice: random.Random) -> str:
    if habit in RARE_SCRIPTS:
        return dice.choice([RARE_SCRIPTS[habit], SCRIPTS["none"]])
    return SCRIPTS[dice.choice(list(SCRIPTS)) if habit == "mixed" else habit]


def plan_turn(world: World, truth: Truth, habit: str, dice: random.Random) -> str:
    """Changes the truth, and returns the script that changes the files likewise."""
    file = truth.change(dice)
    script = choose_script(habit, dice)
    pull = dice.choice(["git pull --rebase", "git pull --no-rebase"])
    work = [READ, save_command(file, truth.texts().get(file), by_rename=dice.random() < 0.5)]
    if world.has("queue") and truth.open_tasks and dice.random() < 0.4:
        title = truth.open_tasks.pop(dice.randrange(len(truth.open_tasks)))
        work.append(rf"sed -i '/{title}/s/\[ \]/[x]/' {QUEUE}")
    return script.format(work=" && ".join(work), commit=COMMIT, pull=pull)


def run_guarded(world: World, at: str, guard: str, script: str) -> None:
    if guard == "lock":
        world.run(at, f"strata lock turn -- sh -c {shlex.quote(script)}")
    else:
        world.run(at, f"strata sync && {script} && strata sync")


def begin(world: World, truth: Truth) -> None:
    (world.top / "a/outbox").mkdir(parents=True)
    for file, text in truth.texts().items():
        (world.top / "a" / file).write_text(text)
    if world.has("queue"):
        world.write("a", QUEUE, truth.tasks())
    if world.options.own_hooks:
        world.run(".", "git config --global core.hooksPath '~/hooks'")

    world.share()
    if world.has("services"):
        world.start_services()


def play(world: World, guard: str, habit: str, dice: random.Random) -> None:
    truth = Truth()
    begin(world, truth)
    for turn in range(world.options.turns):
        world.show(f"--- turn {turn}")
        at = dice.choice(world.machines)
        texts, tasks = truth.texts(), truth.tasks()
        run_guarded(world, at, guard, plan_turn(world, truth, habit, dice))
        check(world, "read", texts, tasks, f"in turn {turn} on {at}")
        if world.faults:
            return

    world.stop_services()
    world.exchange()
    for at in world.machines:
        check(world, at, truth.texts(), truth.tasks(), f"at the end on {at}")
    world.check_nothing_pending(world.machines)


def read_arguments() -> argparse.Namespace:
    parser = new_parser(__doc__, EXTENSIONS)
    add = parser.add_argument
    add("--guards", nargs="+", choices=GUARDS, default=GUARDS, metavar="NAME", help="only these")
    add("--habits", nargs="+", choices=HABITS, default=HABITS, metavar="NAME", help="only these")
    add("--own-hooks", action="store_true", help="set core.hooksPath; before Git 2.54, add --new-git")
    add("--seed", type=int, default=0, help="the first seed")
    add("--count", type=int, default=1, help="the number of seeds for each guard and habit")
    add("--turns", type=int, default=12, help="the length of a history")
    return read_options(parser, EXTENSIONS)


def main() -> None:
    options = read_arguments()
    seeds = range(options.seed, options.seed + options.count)
    histories = chosen(list(itertools.product(options.guards, options.habits, seeds)), options)

    wrong_count = 0
    for guard, habit, seed in histories:
        title = f"--guards {guard} --habits {habit} --seed {seed}"
        with new_world(options, title) as world:
            play(world, guard, habit, random.Random(seed))
        report(title, world.faults)
        wrong_count += bool(world.faults)
    if wrong_count:
        sys.exit(f"{wrong_count} of {len(histories)} histories went wrong")


if __name__ == "__main__":
    main()
