"""The person at a terminal: settles doubts from the file of effects, and moves the coordinator."""

import process
from caller import judge
from journal import Outcome, tag
from process import Answer, Stuck
from world import World


def at_terminal(world: World, *args: str) -> Answer:
    with process.terminal() as terminal:
        return world.run(world.decider.root, world.strata, "--json", *args, stdin=terminal)


def work(world: World) -> None:
    while not world.stop.wait(1):
        with world.decider.gate.shared():
            settle_doubts(world)


def settle_doubts(world: World) -> None:
    doubts = at_terminal(world, "op", "list", "--state", "in_doubt", "--limit", "0")
    if judge(world, world.decider, "op", doubts, ()) is not Outcome.KEPT:
        return
    for key in [operation["key"] for operation in doubts.data if not operation["alive"]]:
        calls = world.effects().get(key)
        outcome = ["committed", "--result", tag(calls[0])] if calls else ["retry"]
        evidence = ["--by", "pat", "--evidence", "the file of effects"]
        answer = at_terminal(world, "op", "settle", key, *evidence, "--outcome", *outcome)
        if judge(world, world.decider, "op", answer, ()) is Outcome.KEPT:
            world.journal.count("settled")


def force_move(world: World) -> None:
    """The restored copy fetches what it had published, and decides again."""
    world.ask(world.decider.root, "sync")
    if world.ask(world.decider.root, "coordinator", "show")["here"]:
        world.journal.fault("a restored copy still decides", world.decider.name)
        return
    answer = at_terminal(world, *"coordinator move --force --by pat --reason restored".split())
    if answer.status != 0:
        raise Stuck(f"the forced move fails: {answer.err}")
    world.journal.count("forced move")
