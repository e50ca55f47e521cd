#!/usr/bin/env python3
"""Everyday work in a folder that two machines share, beside two plain Git clones with the same notes.

The figures are processor time with all descendants. Strata and Git take turns, and the median counts.
"""
import os
import random
import shutil
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from benchmark import Setting, argument_parser, as_person, print_table
from costs import adopt_orphans, await_orphans, cost_ms, medians_of_turns, own_cost_ms
from folder_pairs import Git, Pair, Shared, begun, fresh_home, run

PARSER = argument_parser()
PARSER.add_argument("--notes", type=int, nargs="+", default=[5_000, 50_000], help="the sizes of the folder")
PARSER.add_argument("--seed", type=int, default=0, help="chooses the notes that change")
ARGUMENTS = PARSER.parse_args()
GIVEN = Setting(ARGUMENTS.build.resolve(), ARGUMENTS.small)

NOTE_COUNTS = [100] if GIVEN.small else ARGUMENTS.notes
TURNS = GIVEN.size(5, 1)
BRANCHES = 50
COMMITS = GIVEN.size(20, 2)
DELETIONS = 20
TICKS = GIVEN.size(30, 3)
VERSIONS = GIVEN.size(60, 10)
TASKS = GIVEN.size(1_000, 10)
# Git and Strata both read a file again while its timestamp is too recent to trust.
AGING_S = GIVEN.size(3, 0)

# By the work, the text of its cell.
Column = dict[str, str]
Step = Callable[[Pair, random.Random], float]


def notes_in(folder: Path) -> list[Path]:
    return sorted(note.relative_to(folder) for note in folder.glob("notes/*/*.md"))


def assert_alike(pair: Pair) -> None:
    run(pair.top, "diff", "--recursive", "--brief", "--new-file", "a/notes", "b/notes")


def add_line(note: Path) -> None:
    with note.open("a") as file:
        file.write(f"- written at {time.time_ns()}\n")


def commit(clone: Path) -> None:
    run(clone, "git", "add", "--all")
    run(clone, "git", "commit", "--allow-empty", "--message", "Save")


def ratio(own: float, other: float, unit: str = "ms") -> str:
    return f"{own / other:.1f} ({own:,.0f} {unit})"


# --- the first share ---


def setup_cost(pair: Pair, where: Path, *words: str) -> tuple[float, float]:
    """Milliseconds, and the megabytes of the largest process. A child of Python would start with Python's peak, so `time` measures it."""
    peak = pair.top / "peak"
    used_ms = cost_ms(partial(as_person, where, "time", "--format=%M", f"--output={peak}", *words))
    return used_ms, int(peak.read_text()) / 1024


def share_and_join(shared: Shared, plain: Git) -> Column:
    """Leaves both pairs with all notes committed, and pulled."""
    assert shutil.which("time"), "GNU time is missing; `scripts/deps.sh bench` installs it"
    run(shared.top, "git", "init", "--bare", "hub")
    shared.b.mkdir()
    plain.make_repositories()

    own = [setup_cost(shared, replica, *shared.share_words(replica)) for replica in (shared.a, shared.b)]
    other = [setup_cost(plain, plain.a, "sh", "-c", "git add --all && git commit -q -m Save && git push -q -u origin main"),
             setup_cost(plain, plain.top, "git", "clone", "-q", "--no-local", "hub", "b")]
    assert_alike(shared)

    commit(shared.a)
    run(shared.a, "git", "push")
    run(shared.b, "git", "pull")

    column = {}
    for work, (own_ms, own_mb), (other_ms, other_mb) in zip(("the first `share`", "joining it"), own, other):
        column[work] = ratio(own_ms, other_ms)
        column[f"{work}: peak memory"] = ratio(own_mb, other_mb, "MB")
    return column


# --- single commands ---


def status_ms(pair: Pair, _: random.Random) -> float:
    program = pair.program if isinstance(pair, Shared) else "git"
    return own_cost_ms(partial(run, pair.a, program, "status"))


def fetch_ms(pair: Pair, chance: random.Random) -> float:
    batch = chance.randbytes(4).hex()
    for number in range(BRANCHES):
        run(pair.hub, "git", "branch", f"{batch}-{number}", "main")

    used_ms = own_cost_ms(partial(run, pair.b, "git", "fetch"))
    run(pair.b, "git", "rev-parse", "--verify", f"origin/{batch}-{BRANCHES - 1}")
    return used_ms


def push_ms(pair: Pair, chance: random.Random) -> float:
    add_line(pair.a / chance.choice(notes_in(pair.a)))
    commit(pair.a)
    used_ms = own_cost_ms(partial(run, pair.a, "git", "push"))
    run(pair.b, "git", "pull")
    return used_ms


def rebase_ms(pair: Pair, chance: random.Random) -> float:
    notes = chance.sample(notes_in(pair.a), 1 + COMMITS)
    for clone, note in zip([pair.b] + COMMITS * [pair.a], notes):
        add_line(clone / note)
        commit(clone)
    run(pair.b, "git", "push")
    run(pair.a, "git", "fetch")

    used_ms = own_cost_ms(partial(run, pair.a, "git", "rebase", "origin/main"))
    run(pair.a, "git", "push")
    run(pair.b, "git", "pull")
    return used_ms


# --- changes that reach the other machine ---


def edit_ms(pair: Pair, chance: random.Random) -> float:
    add_line(pair.a / chance.choice(notes_in(pair.a)))
    return cost_ms(pair.carry)


def move_ms(pair: Pair, chance: random.Random) -> float:
    notes = notes_in(pair.a)
    target = pair.a / "notes" / chance.randbytes(4).hex()
    target.mkdir()
    for note in chance.sample(notes, len(notes) // 10):
        (pair.a / note).rename(target / note.name)
    return cost_ms(pair.carry)


def delete_ms(pair: Pair, chance: random.Random) -> float:
    for note in chance.sample(notes_in(pair.a), DELETIONS):
        (pair.a / note).unlink()
    return cost_ms(pair.carry)


# Git's commands come first, because nobody commits the later changes in the shared folder.
STEPS: list[tuple[str, Step, int]] = [
    ("`status` if no note has changed", status_ms, 3 * TURNS),
    (f"`git fetch` of {BRANCHES} new branches", fetch_ms, TURNS),
    ("`git push` of an edit that is not synced yet", push_ms, TURNS),
    (f"`git rebase` of {COMMITS} commits", rebase_ms, GIVEN.size(3, 1)),
    ("editing one note", edit_ms, TURNS),
    ("moving a tenth of the notes", move_ms, 1),
    (f"deleting {DELETIONS} notes", delete_ms, GIVEN.size(3, 1)),
]


def let_age(*pairs: Shared | Git) -> None:
    time.sleep(AGING_S)
    for pair in pairs:
        for clone in (pair.a, pair.b):
            run(clone, *([pair.program, "sync"] if isinstance(pair, Shared) else ["git", "status"]))
    await_orphans()


@contextmanager
def scratch() -> Iterator[Path]:
    with fresh_home() as top:
        run(top, "git", "config", "--global", "gc.auto", "0")  # it would run during the measurements
        yield top
        await_orphans()


def beside_git(note_count: int) -> Column:
    with scratch() as top:
        pairs = Shared(GIVEN.strata, top / "shared", note_count), Git(top / "plain", note_count)
        column = share_and_join(*pairs)
        chances = [random.Random(ARGUMENTS.seed) for _ in pairs]
        for work, step, turns in STEPS:
            let_age(*pairs)
            costs = [list(map(step, pairs, chances)) for _ in range(turns)]
            own_ms, other_ms = medians_of_turns(costs)
            column[work] = ratio(own_ms, other_ms)
            for pair in pairs:
                assert_alike(pair)
        return column


# --- work that does not depend on the notes ---


def with_queue(top: Path, task_count: int) -> Shared:
    pair = Shared(GIVEN.strata, Path(tempfile.mkdtemp(dir=top)), 1)
    (pair.a / "QUEUE.md").write_text("".join(f"- [ ] write part {number}\n" for number in range(task_count)))
    pair.begin()
    let_age(pair)
    return pair


def ticks_in(replica: Path) -> int:
    return (replica / "QUEUE.md").read_text().count("- [x]")


def pushes_of_ticks(top: Path) -> int:
    pair = with_queue(top, 2 * TICKS)
    hook, tally = pair.hub / "hooks/pre-receive", pair.top / "tally"
    hook.write_text(f"#!/bin/sh\ncat >/dev/null\nprintf . >>{tally}\n")
    hook.chmod(0o755)

    queue = pair.a / "QUEUE.md"
    queue.write_text(queue.read_text().replace("[ ]", "[x]", TICKS))
    run(pair.a, pair.program, "sync")
    await_orphans()
    push_count = len(tally.read_text())

    run(pair.b, pair.program, "sync")
    assert ticks_in(pair.b) == TICKS, "ticks have not arrived"
    return push_count


def history_ms(top: Path, version_count: int) -> float:
    """Each machine appends ten lines before it has the other's last ten, so the versions are concurrent."""
    pair = begun(top, partial(Shared, GIVEN.strata), 1)
    for number in range(version_count):
        replica = pair.a if number // 10 % 2 == 0 else pair.b
        run(replica, GIVEN.strata, "append", "log.md", f"- entry {number}")
        if number % 10 == 9:
            run(replica, GIVEN.strata, "sync")
    pair.carry()

    await_orphans()
    return statistics.median(own_cost_ms(partial(run, pair.b, GIVEN.strata, "history", "log.md")) for _ in range(TURNS))


def done_ms(top: Path, task_count: int) -> float:
    pair = with_queue(top, task_count)
    costs = []
    for number in range(1, TURNS + 1):
        run(pair.a, pair.program, "claim", str(number))
        costs.append(own_cost_ms(partial(run, pair.a, pair.program, "done", str(number))))

    pair.carry()
    assert ticks_in(pair.b) == TURNS, "ticks have not arrived"
    return statistics.median(costs)


def others() -> Column:
    with scratch() as top:
        return {
            f"ticking {TICKS} boxes in one save": f"{pushes_of_ticks(top)} pushes",
            f"`history` of {10 * VERSIONS} versions, beside {VERSIONS}": ratio(history_ms(top, 10 * VERSIONS), history_ms(top, VERSIONS)),
            f"`done` among {10 * TASKS:,} tasks, beside {TASKS:,}": ratio(done_ms(top, 10 * TASKS), done_ms(top, TASKS)),
        }


def main() -> None:
    adopt_orphans()
    # Git's hooks call the program by its name.
    os.environ["PATH"] = f"{GIVEN.build}:{os.environ['PATH']}"

    columns = [beside_git(count) for count in NOTE_COUNTS]
    rows = [[work, *(column[work] for column in columns)] for work in columns[0]]
    rows += [[work, cell, *[""] * (len(columns) - 1)] for work, cell in others().items()]
    print_table(["Work, times Git", *(f"{count:,} notes" for count in NOTE_COUNTS)], rows)


if __name__ == "__main__":
    main()
