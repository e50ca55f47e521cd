"""Clients that compete for a few objects, and record each call. They also show stale tokens."""

from dataclasses import dataclass, field
from typing import Sequence

from caller import Call, Caller
from history import CAUSAL, Event, Verdict
from journal import Outcome, numbers_in, tag
from process import CONFLICT, FAILED, TIMEOUT, UNKNOWN
from world import Copy, World

REPLAY = 8  # an exit status of `op begin`
TERMS_S = {"lock": (0.1, 0.5, 3), "claim": (1, 3), "operation": (0.1, 0.1, 2)}
# Then the clients take a new object. Each unknown outcome can double a checker's search.
CALLS_MAX = {"lock": 40, "claim": 20, "operation": 15, "register": 40}
UNKNOWN_MAX = 5


@dataclass
class Object:
    kind: str
    name: str
    tokens: list[int] = field(default_factory=list)  # of a register: its values
    verdicts: list[Verdict] = field(default_factory=list)

    def is_used_up(self) -> bool:
        unknown = self.verdicts.count("unknown")
        return len(self.verdicts) >= CALLS_MAX[self.kind] or unknown >= UNKNOWN_MAX


class Recording:
    """No two recordings share an object, so a checker can take each alone."""

    def __init__(self, world: World, kinds: Sequence[str], pause_s: float, term_factor: float = 1) -> None:
        self.world = world
        self.kinds = kinds
        self.pause_s = pause_s
        self.term_factor = term_factor  # a slow ledger needs longer leases
        self.board = f"board-{next(world.journal.numbers)}"  # an entity, a channel and an inbox
        self.events: list[Event] = []
        self.objects: dict[str, Object] = {}


def verdict_of(call: Call) -> Verdict:
    if call.outcome is not Outcome.NOTHING:
        return "yes" if call.ok else "unknown"
    answer = call.answer
    # A timeout can also mean a slow disk.
    held = answer.status == TIMEOUT and " s at most" in answer.err
    return "no" if answer.status == CONFLICT or held else "nothing"


class Client(Caller):
    def __init__(self, recording: Recording, copy: Copy, index: int, seed: float) -> None:
        super().__init__(recording.world, copy, copy.root, f"{copy.name}-client-{index}", seed)
        self.recording = recording

    def work(self) -> None:
        decides = self.world.decides(self.copy)
        kinds = [kind for kind in self.recording.kinds if decides or kind not in TERMS_S]
        while kinds and not self.world.stop.wait(self.random.uniform(0, self.recording.pause_s)):
            kind = self.random.choice(kinds)
            for _ in range(1 if kind in CAUSAL else 3):
                with self.copy.gate.shared():
                    self.step(kind, next(self.world.journal.numbers))

    def step(self, kind: str, n: int) -> None:
        if kind in CAUSAL:
            event = self.post(kind, n) if self.random.random() < 0.5 else self.survey(kind)
        elif it := self.current(kind, n):
            steps = {"lock": self.lock, "claim": self.claim, "operation": self.operation}
            event = steps.get(kind, self.register)(it, n)
            it.verdicts.append(event.verdict)
        else:
            return
        self.recording.events.append(event)
        if event.verdict == "yes":
            self.world.journal.count(f"{event.action} {kind}")

    def current(self, kind: str, n: int) -> Object | None:
        # A fact is linearizable only on one copy.
        objects, key = self.recording.objects, self.copy.name if kind == "register" else kind
        if key not in objects or objects[key].is_used_up():
            name = f"{kind}-{n}"
            if kind == "claim":
                if not (call := self.call("add", name, "--channel", "contested")).ok:
                    return None
                name = str(call.answer.data["seq"])
            objects[key] = Object(kind, name)
        return objects[key]

    def event(self, it: Object, action: str, call: Call, token: int = 0, value: int = 0) -> Event:
        began, ended = (t - self.world.began for t in (call.answer.began, call.answer.ended))
        verdict = verdict_of(call)
        return Event(self.name, it.kind, it.name, action, verdict, began, ended, token, value=value)

    def choose(self, it: Object, first: str, *others: str) -> tuple[str, int]:
        """An action, and a token for it: mostly the newest."""
        if not it.tokens or self.random.random() < 0.35:
            return first, 0
        tokens = it.tokens[-1:] if self.random.random() < 0.5 else it.tokens[-3:]
        return self.random.choice(others), self.random.choice(tokens)

    def with_term(
        self, it: Object, action: str, token: int, *args: str, usual: Sequence[int]
    ) -> tuple[Event, Call]:
        term = self.random.choice(TERMS_S[it.kind]) * self.recording.term_factor
        call = self.call(*args, f"{term * 1000:.0f}ms", usual=usual)
        if call.ok and action == "acquire":
            it.tokens.append(token := call.answer.data["token"])
        event = self.event(it, action, call, token)
        event.term = term
        return event, call

    def lock(self, it: Object, n: int) -> Event:
        action, token = self.choose(it, "acquire", "renew", "release", "fence")
        if action == "fence":
            call = self.call("fence", it.name, str(token), usual=[CONFLICT])
            return self.event(it, action, call, token)
        args = ["lock", action, it.name] + ([f"--token={token}"] if token else [])
        if action == "release":
            return self.event(it, action, self.call(*args, usual=[CONFLICT]), token)
        return self.with_term(it, action, token, *args, "--ttl", usual=[CONFLICT, TIMEOUT])[0]

    def claim(self, it: Object, n: int) -> Event:
        ends = ["finish"] if len(it.tokens) > 1 else []  # first, the task changes hands
        action, token = self.choose(it, "acquire", "release", *ends)
        usual = [CONFLICT, TIMEOUT, FAILED]
        if action == "acquire":
            event, call = self.with_term(it, action, 0, "claim", it.name, "--term", usual=usual)
            # It may have got the task, and given it back: after an error, or because it was
            # stopped for a whole term, while another client finished the task.
            overtaken = call.answer.status == CONFLICT and event.ended - event.began >= event.term
            if event.verdict == "nothing" or overtaken:
                event.verdict, event.term = "unknown", 0
        else:
            verb = ["release"] if action == "release" else ["done", f"--result={n}"]
            call = self.call(*verb, it.name, f"--token={token}", usual=usual)
            event = self.event(it, action, call, token, n)
            if action == "finish" and call.ok and not call.answer.data["accepted"]:
                event.verdict = "unknown"  # the ledger decides on the report later
            elif "is reported as" in call.answer.err:
                event.verdict = "unknown"  # the ledger gave no answer, and a copy keeps one report
        if self.is_absent(call):  # the task has not reached this copy
            event.verdict = "nothing"
        return event

    def operation(self, it: Object, n: int) -> Event:
        action, token = self.choose(it, "acquire", "start", "finish")
        if action != "acquire":
            verb = ["start"] if action == "start" else ["report", f"--result={n}"]
            call = self.call("op", *verb, it.name, f"--token={token}", usual=[CONFLICT])
            return self.event(it, action, call, token, n)
        args = ("op", "begin", "--key", it.name, "--term")
        event, call = self.with_term(it, action, 0, *args, usual=[TIMEOUT, UNKNOWN, REPLAY])
        if call.answer.status == REPLAY:
            event.action, event.verdict = "read", "yes"
            event.value = int(call.answer.data["operation"]["result"])
        elif call.answer.status > 0 and call.answer.out:
            event.verdict = "no"
        return event

    def register(self, it: Object, n: int) -> Event:
        action, old = self.choose(it, "write", "read", "swap")
        if action == "read":
            call = self.call("fact", "get", it.name, "a")
            return self.event(it, action, call, 0, int(call.answer.data["value"]) if call.ok else 0)
        expect = [f"--expect={old}"] if old else []
        call = self.call("fact", "set", it.name, "a", str(n), *expect, usual=[CONFLICT])
        if call.ok:
            it.tokens.append(n)
        return self.event(it, action, call, old, n)

    def is_absent(self, call: Call) -> bool:
        absent = '"not_found"' in call.answer.err
        if call.answer.status == FAILED and not absent:
            self.world.journal.fault("failed", f"{self.name}: {call.answer.err}")
        return absent

    def post(self, kind: str, n: int) -> Event:
        board = self.recording.board
        commands = {
            "fact": ["fact", "set", board, f"a{n}", tag(n)],
            "task": ["add", tag(n), "--channel", board],
            "message": ["send", board, tag(n), "--create"],
        }
        call = self.call(*commands[kind])
        self.note(n, kind, call, str(call.answer.data.get("seq")) if call.ok else "")
        return self.event(Object(kind, board), "post", call, value=n)

    def survey(self, kind: str) -> Event:
        board = self.recording.board
        commands = {
            "fact": ["fact", "list", board],
            "task": ["list", "--channel", board],
            "message": ["inbox", "--agent", board],
        }
        call = self.call(*commands[kind], "--limit=0", usual=[FAILED])
        event = self.event(Object(kind, board), "survey", call)
        event.saw = sorted(set(numbers_in(call.answer.out)))
        if self.is_absent(call):
            event.verdict = "yes"
        return event
