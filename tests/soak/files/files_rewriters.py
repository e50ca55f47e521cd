"""On each replica, a program reads a note, adds a line, and writes the whole note back, many times a second.

A real sync service runs beside it, on a disk that flushes slowly. The program pauses before or after a write,
so reads and saves fall into each step of an arrival.
In the end, the operator accepts all offers. Then each replica must have each line exactly once.
"""

import random
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from files_replica import Replica
from files_transports import Transport
from machines import wait_for

LINES_PER_WRITER = 334  # so a round has a thousand lines
FLUSH_MS = 15
PAUSES_S = (0, 0, 0.002, 0.01, 0.03, 0.1, 0.3)  # only the longest lets an arrival through for certain
TITLE = "# Notes\n"


def rewrite(replica: Replica, path: str, seed: float) -> list[str]:
    chance = random.Random(seed)
    lines = [f"- {chance.getrandbits(128):032x}\n" for _ in range(LINES_PER_WRITER)]
    for line in lines:
        text = replica.read(path)
        assert text is not None, f"{replica.name} has lost {path}"
        pause_s, thinks = chance.choice(PAUSES_S), chance.random() < 0.5
        time.sleep(pause_s if thinks else 0)
        replica.write(path, text + line, by_rename=chance.random() < 0.3)
        time.sleep(0 if thinks else pause_s)
    return lines


def accept_offers(replica: Replica, tally: Counter[str]) -> None:
    for case in replica.ask("pending", "--limit", "0")["cases"]:
        guess = case["evidence"].get("guess")
        if guess is None:
            sys.exit(f"VIOLATION needless_item: {replica.name} asks {case}")
        tally[f"items ({guess})"] += 1
        replica.ask("track", *(["--merge"] if guess == "offer" else []), case["subject"])


def play_round(transport: Transport, path: str, tally: Counter[str]) -> None:
    replicas = transport.replicas
    replicas[0].write(path, TITLE, by_rename=True)
    wait_for("the note arrives", lambda: all(replica.read(path) == TITLE for replica in replicas))

    with ThreadPoolExecutor(len(replicas)) as pool:
        writers = [pool.submit(rewrite, replica, path, transport.chance.random()) for replica in replicas]
    written = Counter([TITLE, *(line for writer in writers for line in writer.result())])

    for replica in replicas:
        transport.settle()
        accept_offers(replica, tally)
    transport.settle()

    for replica in replicas:
        found = Counter((replica.read(path) or "").splitlines(keepends=True))
        del found["\n"]
        if found != written:
            sys.exit(f"VIOLATION in {path} on {replica.name}: lost {written - found}, doubled {found - written}")
    tally["lines"] += written.total() - 1


def simulate(transport: Transport, rounds: int) -> None:
    transport.connect()
    for replica in transport.replicas:
        replica.machine.set_clock(0)
        replica.ask("track", "./")
    transport.settle()

    for replica in transport.replicas:
        replica.daemon = replica.machine.start("env", f"SOAK_FLUSH_MS={FLUSH_MS}", "strata", "sync", "--watch", "1s")

    tally: Counter[str] = Counter()
    for number in range(1, rounds + 1):
        play_round(transport, f"note{number}.md", tally)
    for replica in transport.replicas:
        replica.kill_daemon()
    print("ok:", ", ".join(f"{count} {what}" for what, count in tally.items()))
