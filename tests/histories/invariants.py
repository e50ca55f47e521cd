"""Our own checks of a history. Each compares a few events, so it finds less than a full search."""

import itertools
from collections import defaultdict
from typing import Iterator

from history import CAUSAL, LINEARIZABLE, Event

CLOCK_GRAIN_S = 0.002  # Strata rounds times to milliseconds


def violations(events: list[Event]) -> Iterator[str]:
    objects: dict[tuple[str, str], list[Event]] = defaultdict(list)
    for event in events:
        if event.kind in LINEARIZABLE:
            objects[event.kind, event.name].append(event)
    for (kind, _), calls in objects.items():
        yield from of_values(calls)
        if kind != "register":
            yield from of_tokens(calls)
    yield from of_causes([event for event in events if event.kind in CAUSAL])


def accepted(calls: list[Event], *actions: str) -> list[Event]:
    return [call for call in calls if call.verdict == "yes" and call.action in actions]


def possible(calls: list[Event], *actions: str) -> list[Event]:
    return [call for call in calls if call.verdict in ("yes", "unknown") and call.action in actions]


def of_tokens(calls: list[Event]) -> Iterator[str]:
    grants = sorted(accepted(calls, "acquire"), key=lambda grant: grant.token)
    for old, new in itertools.pairwise(grants):
        if old.token == new.token or new.ended < old.began:
            yield f"tokens do not grow: {old} {new}"
        # A release has no term, and a renewal may shorten the term.
        ends = [c for c in possible(calls, "acquire", "renew", "release") if c.token == old.token]
        if new.ended + CLOCK_GRAIN_S < min(end.began + end.term for end in ends):
            yield f"two holders: {old} {new}"
    for use in accepted(calls, "renew", "release", "fence", "start", "finish"):
        is_final = use.action in ("start", "finish")
        for grant in grants:
            if grant.token > use.token and (is_final or grant.ended < use.began):
                yield f"a stale token counts: {grant} {use}"
    for action in ("start", "finish"):
        for first, second in itertools.pairwise(accepted(calls, action)):
            yield f"accepted twice: {first} {second}"


def of_values(calls: list[Event]) -> Iterator[str]:
    writes = {write.value: write for write in possible(calls, "write", "swap", "finish")}
    for read in accepted(calls, "read", "swap"):
        source = writes.get(read.value if read.action == "read" else read.token)
        if source is None:
            yield f"no write explains {read}"
        elif source.verdict == "yes":
            for newer in accepted(calls, "write", "swap"):
                if source.ended < newer.began and newer.ended < read.began:
                    yield f"a stale read: {source} {newer} {read}"
    for first, second in itertools.combinations(accepted(calls, "swap"), 2):
        if first.token == second.token:
            yield f"a lost update: {first} {second}"


def of_causes(events: list[Event]) -> Iterator[str]:
    """A client finds all that it wrote or saw before, and all that the authors of that knew."""
    posts = {post.value: post for post in possible(events, "post")}
    causes: dict[int, frozenset[int]] = {}
    known: dict[str, set[int]] = defaultdict(set)
    steps = [*posts.values(), *accepted(events, "survey")]
    for step in sorted(steps, key=lambda e: e.began if e.action == "post" else e.ended):
        past = known[step.client]
        if step.action == "post":
            causes[step.value] = frozenset(past)
            past.update([step.value] if step.verdict == "yes" else [])
            continue
        for n in set(step.saw) - past:
            if n in causes:
                past.update(causes[n], [n])
            else:
                yield f"no write explains {n} in {step}"
        for n in past.difference(step.saw):
            if posts[n].kind == step.kind:
                yield f"a cause is missing: {posts[n]} in {step}"
