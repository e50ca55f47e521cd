"""Runs one command, kills or stops it if asked to, and waits for all that it started."""

import json
import os
import select
import signal
import subprocess
import time
from contextlib import contextmanager, nullcontext, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, ContextManager, Iterator, Mapping, Sequence

# Exit statuses, from docs/reference/json.md. `once` adds 110.
FAILED, CONFLICT, DENIED, TIMEOUT, UNAVAILABLE, UNKNOWN = 1, 3, 4, 5, 6, 7
# No load makes a command take this long: it hangs. A long soak allows more, for its state grows.
HANG_S = 180 + int(os.environ.get("SOAK_SECONDS", 0)) // 12
STOP_S = 1.2  # longer than the shortest term of a claim


class Stuck(Exception):
    """The run cannot go on."""


@dataclass
class Answer:
    status: int
    out: str
    err: str
    began: float  # by the monotonic clock
    ended: float
    killed: bool  # by the soak

    @property
    def data(self) -> Any:
        return json.loads(self.out)["data"]


# A door is held while a command starts, and gives the words that go before the command.
Door = Callable[[], ContextManager[list[str]]]


def no_door() -> ContextManager[list[str]]:
    return nullcontext([])


def environment(home: Path) -> dict[str, str]:
    return {
        "PATH": os.environ["PATH"],
        "HOME": str(home),
        "GIT_CONFIG_NOSYSTEM": "1",
        "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + ":verify_asan_link_order=0",
        "UBSAN_OPTIONS": os.environ.get("UBSAN_OPTIONS", ""),
    }


def make_preload(home: Path) -> Path:
    source = Path(__file__).resolve().with_name("preload.c")
    if not (home / "preload.so").exists():
        subprocess.run(["cc", "-shared", "-fPIC", "-o", home / "preload.so", source], check=True)
    return home / "preload.so"


@contextmanager
def terminal(typed: str = "") -> Iterator[int]:
    keyboard, device = os.openpty()
    try:
        os.write(keyboard, typed.encode())
        yield device
    finally:
        os.close(device)
        os.close(keyboard)


def run(
    command: Sequence[str],
    cwd: Path,
    env: Mapping[str, str],
    kill_after_s: float | None = None,
    stdin: int = subprocess.DEVNULL,
    door: Door = no_door,
    stop_after_s: float | None = None,
) -> Answer:
    # Every descendant inherits `alive`, so `gone` ends with the last of them.
    gone, alive = os.pipe()
    with door() as enter:
        began = time.monotonic()
        child = subprocess.Popen(
            [*enter, *command],
            cwd=cwd,
            env=env,
            stdin=stdin,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            errors="replace",
            start_new_session=True,
            pass_fds=[alive],
        )
    os.close(alive)
    try:
        if stop_after_s is not None and not select.select([gone], [], [], stop_after_s)[0]:
            os.killpg(child.pid, signal.SIGSTOP)
            select.select([gone], [], [], STOP_S)
            os.killpg(child.pid, signal.SIGCONT)
        try:
            out, err = child.communicate(timeout=kill_after_s or HANG_S)
        except subprocess.TimeoutExpired:
            with suppress(ProcessLookupError):
                os.killpg(child.pid, signal.SIGKILL)
            out, err = child.communicate(timeout=HANG_S)
            if kill_after_s is None:
                raise Stuck(f"{command} hangs in {cwd}") from None
        if not select.select([gone], [], [], HANG_S)[0]:
            raise Stuck(f"{command} left a process behind in {cwd}")
    finally:
        os.close(gone)
    killed = kill_after_s is not None and child.returncode == -signal.SIGKILL
    return Answer(child.returncode, out, err, began, time.monotonic(), killed)
