"""The person at a terminal: settles doubts from the file of effects, and moves the coordinator."""

import process
from caller import judge
from journal import Outcome, tag
from process import Answer, Stuck
from world import Copy, World


def at_terminal(world: World, copy: Copy, *args: str) -> Answer:
    with process.terminal() as terminal:
        return world.run(copy.root, world.strata, "--json", *args, stdin=terminal)


def work(world: World, copy: Copy) -> None:
    while not world.stop.wait(1):
        with copy.gate.shared():
            settle_doubts(world, copy)


def settle_doubts(world: World, copy: Copy) -> None:
    """Only the machine that ran an operation can tell that it has ended."""
    doubts = at_terminal(world, copy, "op", "list", "--state", "in_doubt", "--limit", "0")
    if judge(world, copy, "op", doubts, ()) is not Outcome.KEPT:
        return
    elsewhere = tuple(other.name for other in world.copies if other is not copy)
    for doubt in doubts.data:
        key = doubt["key"]
        if doubt["alive"] or doubt["holder"].startswith(elsewhere) or not key.startswith("key-"):
            continue
        calls = world.effects().get(key)
        outcome = ["committed", "--result", tag(calls[0])] if calls else ["retry"]
        evidence = ["--by", "pat", "--evidence", "the file of effects"]
        answer = at_terminal(world, copy, "op", "settle", key, *evidence, "--outcome", *outcome)
        if copy.has_joined_again and f"strata op machine-off {key}" in answer.err:
            answer = at_terminal(world, copy, "op", "machine-off", key, *evidence)
            judge(world, copy, "op", answer, [process.CONFLICT])
            continue  # the next call settles it
        overtaken = [process.CONFLICT] if world.has_late_entries else []
        if judge(world, copy, "op", answer, overtaken) is Outcome.KEPT:
            world.journal.count("settled")


def force_move(world: World) -> None:
    """The restored copy fetches what it had published, and decides again."""
    world.ask(world.decider.root, "sync")
    if world.ask(world.decider.root, "coordinator", "show")["here"]:
        world.journal.fault("a restored copy still decides", world.decider.name)
        return
    move = "coordinator move --force --by pat --reason restored"
    answer = at_terminal(world, world.decider, *move.split())
    if answer.status != 0:
        raise Stuck(f"the forced move fails: {answer.err}")
    world.journal.count("forced move")
