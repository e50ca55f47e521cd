#!/usr/bin/env python3
"""git_backups.py - two machines work and back up at the same time, beside their sync services. STRATA is the program.

In each round, a machine takes an invoice number under `strata lock`, appends a line to a shared note, and runs its backup
script. Each step starts after a random pause, so the other machine's changes arrive at any point of a Git command.
A backup may lose the race for the push, or find a file changed before its pull begins. The next one must make up for it.

faults:
  stuck    a backup has left a rebase, a merge or a conflict behind, or still fails when all is quiet
  twice    a number was issued twice
  lost     a line is missing at the end; also revived, doubled and differ
  stops    another command has failed
  asks     something is pending
"""
import argparse
import random
import shlex
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from folder_world import COMMIT, Stopped, World, new_parser, new_world, read_options, report

COUNTER, NOTES = "invoice.txt", "notes.md"
PAUSE_SECONDS_MAX = 0.3
PULLS = ["git pull --rebase", "git pull --rebase --autostash", "git pull --no-rebase"]
UNFINISHED = "ls -d .git/rebase-merge .git/rebase-apply .git/MERGE_HEAD 2>/dev/null; git ls-files --unmerged; git stash list"
TAKE_NUMBER = f"number=$(($(cat {COUNTER}) + 1)) && echo $number >{COUNTER} && echo $number"


def back_up(world: World, at: str, pull: str) -> bool:
    """Returns whether the script has succeeded."""
    done = world.attempt(at, f"{COMMIT} && {pull} && git push")
    unfinished = world.attempt(at, UNFINISHED).stdout
    if unfinished:
        raise Stopped(f"stuck: `{pull}` on {at} leaves {unfinished.split()}: {done.stdout}{done.stderr}")
    return done.returncode == 0


def work(world: World, at: str, dice: random.Random) -> tuple[list[int], int]:
    """Returns the numbers that the machine has got, and how many of its backups have succeeded."""
    numbers, backup_count = [], 0
    for turn in range(world.options.rounds):
        time.sleep(dice.uniform(0, PAUSE_SECONDS_MAX))
        numbers.append(int(world.run(at, f"strata lock invoice --wait 60s -- sh -c {shlex.quote(TAKE_NUMBER)}").stdout))
        world.append(at, NOTES, f"round {turn} of {at}")
        time.sleep(dice.uniform(0, PAUSE_SECONDS_MAX))
        backup_count += back_up(world, at, dice.choice(PULLS))
    return numbers, backup_count


def check_the_end(world: World, numbers: list[int]) -> None:
    world.stop_services()
    world.exchange()
    for at in world.machines * 2:
        if not back_up(world, at, PULLS[0]):
            world.fault(f"stuck: the backup on {at} fails although all is quiet")
    world.exchange()

    repeated = sorted(number for number, count in Counter(numbers).items() if count > 1)
    if repeated:
        world.fault(f"twice: {repeated}")

    pending = world.check_nothing_pending(world.machines)
    lines = {f"round {turn} of {at}" for turn in range(world.options.rounds) for at in world.machines}
    for at in world.machines:
        world.check_file(at, NOTES, lines | {"start"}, pending)
        if world.text(at, COUNTER) != f"{len(numbers)}\n":
            world.fault(f"lost: {COUNTER} on {at} has {world.text(at, COUNTER)!r} after {len(numbers)} numbers")
    world.check_equal(world.machines, NOTES)


def play(world: World, seed: int) -> None:
    world.write("a", NOTES, ["start"])
    (world.top / "a" / COUNTER).write_text("0\n")
    world.share()
    world.start_services()

    with ThreadPoolExecutor() as pool:
        jobs = [pool.submit(work, world, at, random.Random(f"{seed} {at}")) for at in world.machines]
    results = [job.result() for job in jobs]

    numbers = [number for own_numbers, _ in results for number in own_numbers]
    print(f"{sum(count for _, count in results)} of {len(numbers)} backups have succeeded at once")
    check_the_end(world, numbers)


def read_arguments() -> argparse.Namespace:
    parser = new_parser(__doc__, {})
    parser.add_argument("--seed", type=int, default=0, help="repeats the pauses and the kinds of pull")
    parser.add_argument("--rounds", type=int, default=10, help="for each machine")
    return read_options(parser, {})


def main() -> None:
    options = read_arguments()
    title = f"--seed {options.seed} --rounds {options.rounds}"
    with new_world(options, title) as world:
        play(world, options.seed)
    report(title, world.faults)
    sys.exit(bool(world.faults))


if __name__ == "__main__":
    main()
