"""One run: agents work in a new workspace, and note each call and its answer."""
import contextlib
import json
import multiprocessing
import os
import random
import signal
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from multiprocessing.connection import Connection
from multiprocessing.process import BaseProcess
from pathlib import Path

from arms import ARMS, InPlace, Refused
from tally import Call, tally

KILL_EVERY = 0.1  # seconds, on average
REPORT_EVERY = 0.2  # each period has one report, which any agent may send
GRACE = 5  # seconds for the calls that are under way at the end


@dataclass(frozen=True)
class Setting:
    arm: str
    agents: int
    think_ms: int
    kills: int
    seed: int

    @property
    def seconds(self) -> float:
        return 1.0 if self.think_ms else 0.3


class Worker:
    def __init__(self, setting: Setting, arm: InPlace, end: float) -> None:
        self.setting, self.arm, self.end = setting, arm, end
        self.random = random.Random(f"{setting.seed} {arm.name}")
        self.journal = os.open(f"{arm.name}.calls", os.O_WRONLY | os.O_CREAT)
        self.notes: list[str] = []

    def call(self, kind: str, subject: str, action: Callable[[], list[str] | None]) -> list[str]:
        if self.setting.think_ms:
            time.sleep(max(0, min(self.random.expovariate(1000 / self.setting.think_ms), self.end - time.monotonic())))
        if time.monotonic() >= self.end:
            raise SystemExit
        call = Call(self.arm.name, kind, subject, time.monotonic())
        os.write(self.journal, json.dumps(vars(call)).encode() + b"\n")
        self.arm.torn = False
        call.answer = action() or []
        call.ended, call.torn = time.monotonic(), self.arm.torn
        os.write(self.journal, json.dumps(vars(call)).encode() + b"\n")
        return call.answer

    def step(self, word: str) -> None:
        arm, job = self.arm, self.random.choice(["status", "note", "strike", "hand off", "inbox", "task", "report"])
        if job == "status":
            self.call("status", word, lambda: arm.put("status", arm.name, word))
        elif job == "strike" and self.notes:
            self.call("strike", note := self.notes.pop(0), lambda: arm.drop("notes", note))
        elif job == "note":
            self.call("note", word, lambda: arm.put("notes", word, "text"))
            self.notes.append(word)
        elif job == "hand off":
            self.call("note", word, lambda: arm.put("notes", word, "brief"))
            self.call("send", word, lambda: arm.send(f"s{self.random.randrange(self.setting.agents)}", word))
        elif job == "inbox":
            for brief in self.call("receive", "", arm.receive):
                self.call("read brief", brief, lambda: [key for key in arm.read("notes") if key == brief])
        elif job == "task":
            self.call("add task", word, lambda: arm.add_task(word))
            for task in self.call("claim", "", arm.claim):
                self.call("finish", task, lambda: arm.finish(task))
        elif job == "report":
            self.call("report", "", lambda: arm.once(f"r{time.monotonic() // REPORT_EVERY:.0f}"))


def live(setting: Setting, arm: InPlace, pipe: Connection) -> None:
    os.setpgid(0, 0)
    arm.connect()
    pipe.send("ready")
    worker = Worker(setting, arm, pipe.recv())
    while True:
        with contextlib.suppress(Refused):
            worker.step(f"n{time.monotonic_ns():x}{arm.name}")


def start(setting: Setting, number: int, seat: int) -> tuple[BaseProcess, Connection]:
    ours, theirs = multiprocessing.Pipe()
    arm = ARMS[setting.arm](f"a{number}", f"s{seat}")
    process = multiprocessing.get_context("fork").Process(target=live, args=(setting, arm, theirs), daemon=True)
    process.start()
    assert process.pid
    os.setpgid(process.pid, 0)
    return process, ours


def kill(process: BaseProcess) -> None:
    if process.pid and process.is_alive():
        os.killpg(process.pid, signal.SIGKILL)
    process.join()
    assert process.exitcode in (0, -signal.SIGKILL), "an agent crashed"


def work(setting: Setting) -> None:
    seats = [start(setting, i, i) for i in range(setting.agents)]
    for _, pipe in seats:
        pipe.recv()
    end = time.monotonic() + setting.seconds
    for _, pipe in seats:
        pipe.send(end)
    chance, number = random.Random(setting.seed), len(seats)
    while setting.kills and time.monotonic() + (pause := chance.expovariate(1 / KILL_EVERY)) < end:
        time.sleep(pause)
        seat = chance.randrange(len(seats))
        kill(seats[seat][0])
        seats[seat] = start(setting, number := number + 1, seat)
        seats[seat][1].send(end)
    for process, _ in seats:
        process.join(max(0, end + GRACE - time.monotonic()))
        kill(process)


def run(setting: Setting) -> dict[str, float]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder, contextlib.chdir(folder):
        judge = ARMS[setting.arm]("judge", "judge")
        judge.create()
        Path("outside").touch()
        work(setting)
        lines = [Call(**json.loads(line)) for path in Path().glob("*.calls") for line in path.read_text().split("\n")[:-1]]
        calls = {(call.agent, call.began): call for call in lines}
        judge.connect()
        with contextlib.closing(judge):
            return tally(list(calls.values()), judge.read("notes"), judge.read("status"), Path("outside").read_text().split())
