"""Records a history under kills, stops and wrong clocks, and audits each copy.

The only findings may be the overwrites that Strata itself has listed. Then it plants one violation
at a time. The audit has to find that one, at its line, and no other.

    planted.py STRATA [SEED]
"""

import json
import random
import sys
from pathlib import Path
from typing import Any, Iterator

sys.path += [str(Path(__file__).resolve().parents[2] / name) for name in ("soak", "histories")]

import machines
import record
from history import CAUSAL, LINEARIZABLE
from world import World

PLACES_MAX = 12  # for each way to plant a violation
Event = dict[str, Any]


def violations(events: list[Event]) -> Iterator[tuple[str, int, Event]]:
    """The kind and way, an index, and the event to insert there."""
    earlier: dict[tuple[str, str], Event] = {}
    for at, e in enumerate(events, 1):
        kind, key = e["type"], e.get("key", "")
        before, earlier[kind, key] = earlier.get((kind, key)), e
        new = {"key": key, "agent": "intruder"}
        if kind == "write" and before and before["value"] != e["value"] and before["id"] != e["id"]:
            yield "lost_update unread", at, new | {"type": "write", "read": before["id"]}
            yield "lost_update back", at, new | {"type": "read", "value": before["value"]}
        if kind == "acquire":
            yield "two_holders", at - 1, new | {"type": "acquire", "token": "planted"}
        if kind == "acquire" and before:
            yield "stale_decision token", at, new | {"type": "use", "token": before["token"]}
        if kind == "release":
            yield "stale_decision released", at, new | {"type": "use", "token": e["token"]}
        if kind == "finish":
            yield "stale_decision finished", at, new | {"type": "acquire"}
        if kind in ("effect", "finish"):
            yield f"repeated_effect {kind}", at, e | {"id": "planted"}
        if at > 1 and "id" in e and e["id"] != events[at - 2].get("id"):
            yield "cause_after_effect", at // 2, {"type": "other", "after": e["id"]}


def findings(world: World, tree: Path, *file: str) -> list[Event]:
    answer = world.run(tree, world.strata, "audit", "--json", "--limit=0", *file)
    assert answer.status in (0, 3), answer.err
    return list(answer.data["findings"])


def add_each_kind(world: World) -> None:
    """A short recording may lack some kinds of event."""
    commands = ["once --key k -- true", "lock l -- true", "lock l -- true"]
    for command in (*commands, "fact set e a 1", "fact set e a 2"):
        world.must(world.decider.root, world.strata, *command.split())


def check_copies(world: World) -> None:
    for copy in world.copies:
        listed = world.ask(copy.root, "pending", "--unseen", "--limit=0")["pending"]
        found = [(f["kind"], f["records"][-1]["id"]) for f in findings(world, copy.root)]
        assert sorted(found) == sorted(("lost_update", p["items"][1]["id"]) for p in listed), found


def plant(world: World, choices: random.Random) -> None:
    root, file = world.decider.root, world.home / "events.jsonl"
    lines = world.must(root, world.strata, "audit", "--events").out.splitlines()
    ways: dict[str, list[tuple[int, Event]]] = {}
    for way, at, event in violations([json.loads(line) for line in lines]):
        ways.setdefault(way, []).append((at, event))
    assert len(ways) == 9, list(ways)
    for known in findings(world, root):
        lines.append(json.dumps({"type": "accept", "value": known["records"][-1]["id"]}))
    for way, places in ways.items():
        chosen = choices.sample(places, min(len(places), PLACES_MAX))
        for at, event in chosen:
            file.write_text("\n".join([*lines[:at], json.dumps(event), *lines[at:]]))
            found = findings(world, root, str(file))
            assert [f["kind"] for f in found] == way.split()[:1], (way, at, found)
            assert at + 1 in [r["line"] for r in found[0]["records"]], (way, at, found)
        print(f"{way}: found {len(chosen)}")


def main() -> None:
    seed = int(sys.argv[2]) if len(sys.argv) > 2 else random.randrange(1_000_000)
    print("seed", seed)
    with machines.Site(Path(sys.argv[1])) as site:
        world = record.make_world(site, cluster=False)
        record.record(world, [*LINEARIZABLE, *CAUSAL], random.Random(seed))
        add_each_kind(world)
        check_copies(world)
        plant(world, random.Random(seed))


if __name__ == "__main__":
    main()
