#!/usr/bin/env python3
"""How long an isolated edit takes to arrive, and what looking for it costs.

Both of Strata's replicas run the sync service. Git and Unison have no such service, so a loop runs them as often as
it looks. All three get each edit at the same moment, and the two sides take turns.
"""
import statistics
import time
from contextlib import ExitStack
from functools import partial
from pathlib import Path

from benchmark import print_table, setting
from folder_pairs import Git, Kind, Pair, Shared, Unison, begun, fresh_home, running

GIVEN = setting()
EDITS = GIVEN.size(7, 1)
# An edit is isolated if the pushes of the one before leave room for its own. It takes up to three.
ISOLATION_S = GIVEN.size(31, 20)
LOOK_S = 3
DELAY_S_MAX = 200
GIT_ROUND = "git add --all; git commit -qm Save; git pull -q --rebase origin main; git push -q origin main"


def delays_s(pairs: list[Pair], number: int) -> list[float]:
    name = f"hand-over-{number}.md"
    began = time.monotonic()
    for pair in pairs:
        ((pair.b if number % 2 else pair.a) / name).write_text("- over to you\n")

    delays: dict[Pair, float] = {}
    while len(delays) < len(pairs):
        assert time.monotonic() < began + DELAY_S_MAX, "an edit does not arrive"
        time.sleep(0.02)
        for pair in pairs:
            if (pair.a / name).exists() and (pair.b / name).exists():
                delays.setdefault(pair, time.monotonic() - began)
    return [delays[pair] for pair in pairs]


def commands_in_idle_round(trace: Path) -> float:
    """Git's trace also names the command that serves the remote."""
    trace.write_text("")
    time.sleep(5 * LOOK_S)
    commands = [line for line in trace.read_text().splitlines() if "built-in: git " in line and "upload-pack" not in line]
    return len(commands) / sum("--dry-run" in command for command in commands)


def main() -> None:
    with fresh_home() as top, ExitStack() as services:
        kinds: list[Kind] = [partial(Shared, GIVEN.strata), Git, Unison]
        pairs = [begun(top, kind, 1) for kind in kinds]
        strata, git, unison = pairs
        trace = top / "trace"
        for side in ("a", "b"):
            services.enter_context(running(strata.top / side, GIVEN.strata, "sync", "--watch", "auto", trace=trace))
            services.enter_context(running(git.top / side, "sh", "-c", f"while sleep {LOOK_S}; do {GIT_ROUND}; done"))
        services.enter_context(running(unison.top, "unison", "-batch", "-repeat", str(LOOK_S), "a", "b"))

        turns = []
        for number in range(EDITS):
            time.sleep(ISOLATION_S)
            turns.append(delays_s(pairs, number))
        time.sleep(2 * ISOLATION_S)  # until both sides have dealt with the last confirmation
        commands = commands_in_idle_round(trace)

    columns = list(zip(*turns))
    print_table([f"{EDITS} edits", "Strata", "Git", "Unison"], [
        ["median delay", *(f"{statistics.median(column):.1f} s" for column in columns)],
        ["longest delay", *(f"{max(column):.1f} s" for column in columns)],
        ["Git commands in a round with nothing new", f"{commands:.3g}", "", ""]])


if __name__ == "__main__":
    main()
