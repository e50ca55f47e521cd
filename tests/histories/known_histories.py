"""One checker has to judge these small histories rightly. Usage: known_histories.py CHECKER"""

import sys
import tempfile
from pathlib import Path
from typing import cast

sys.path.append(str(Path(__file__).resolve().parents[1] / "soak"))

import checkers
from history import Event, Verdict

SKIPPED = 77
# The calls follow one another, a second apart. A term is 2.5 s. A number is a token or a value.
RIGHT = [
    "lock: a acquire yes 1, b acquire no, a release yes 1, b acquire yes 2, a fence no 1",
    "lock: a acquire yes 1, b acquire no, b acquire no, b acquire yes 2, a renew no 1",
    "lock: a acquire unknown, b acquire no",
    "claim: a acquire yes 1, a release unknown 1, b acquire yes 2, a finish no 1, b finish yes 2",
    "operation: a acquire yes 1, a start yes 1, a start no 1, a finish unknown 1, b read yes 1",
    "register: a write yes 1, a write unknown 2, b read yes 1, b read yes 2",
    "task: a post yes 1, b post yes 2, c survey yes 2, c survey yes 1 2",
    "fact: a post unknown 1, a survey yes, a survey yes 1",
]
WRONG = [
    "lock: a acquire yes 1, b acquire yes 2",
    "lock: a acquire yes 1, a release yes 1, b acquire yes 1",
    "lock: a acquire yes 1, a release yes 1, b acquire yes 2, a fence yes 1",
    "claim: a acquire yes 1, a finish yes 1, b finish yes 1",
    "operation: a acquire yes 1, a start yes 1, a finish nothing 1, b read yes 1",
    "register: a write yes 1, a write yes 2, b read yes 1",
    "task: a post yes 1, b survey yes 1, b post yes 2, c survey yes 2",
    "message: a post yes 1, a survey yes",
    "fact: a post nothing 1, b survey yes 1",
]
ONLY_A_SEARCH_FINDS = [
    "lock: a acquire yes 1, a release yes 1, b acquire no",
    "lock: a acquire yes 1, a fence no 1",
    "register: a write yes 1, a write unknown 2, b read yes 2, b read yes 1",
]


def parse(text: str) -> list[Event]:
    kind, calls = text.split(": ")
    events = []
    for second, call in enumerate(calls.split(", ")):
        client, action, verdict, *numbers = call.split()
        event = Event(client, kind, "it", action, cast(Verdict, verdict), second, second + 0.1)
        event.saw = [int(number) for number in numbers]
        event.token = event.value = max(event.saw, default=0)
        event.term = 2.5 if action in ("acquire", "renew") else 0
        events.append(event)
    return events


def main(checker: str) -> None:
    if checker != "invariants" and not checkers.find(checker):
        print(*checkers.describe(), sep="\n")
        sys.exit(SKIPPED)
    judged = 0
    with tempfile.TemporaryDirectory() as place:
        for text in RIGHT + WRONG + (ONLY_A_SEARCH_FINDS if checker == "Porcupine" else []):
            objection = checkers.objections(parse(text), Path(place, "history")).get(checker)
            if objection is not None:
                assert (not objection) == (text in RIGHT), f"{text}: {objection or 'accepted'}"
                judged += 1
    assert judged >= 5
    print(f"{checker} judged {judged} histories rightly")


if __name__ == "__main__":
    main(sys.argv[1])
