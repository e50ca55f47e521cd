"""uses_module.py STORY - uses the installed module, for test_modules.py. uses_module.mts has the same stories."""
import os
import signal
import sys
import threading
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from unittest.mock import patch

import strata

raises = unittest.TestCase().assertRaisesRegex
ODD_TEXTS = ["@file", "-", "--json", "é😀\n", ""]
RECEIPT = "r" * 100_000  # more than a pipe holds
LEASE_SECONDS = 400
SPEEDUP = 100


def throwing(error: Exception) -> Callable[[], None]:
    def effect() -> None:
        raise error
    return effect


never = throwing(AssertionError("it ran again"))


def send(key: str) -> str:
    with Path(os.environ["MARKS"], key).open("a") as file:
        file.write("sent\n")
    if os.environ.get("KILL_AT") == "effect":
        Path(os.environ["MARKS"], "killed").touch()
        os.kill(os.getpid(), signal.SIGKILL)
    return RECEIPT


def worker() -> None:
    with suppress(strata.NoTask, strata.InDoubt), strata.next_task() as task:
        print(task.last_checkpoint or "new")
        task.checkpoint("prepared")
        with strata.lock("mailer", wait=50):
            assert strata.once(task.title, lambda: send(task.title)) == RECEIPT


def operations() -> None:
    assert strata.once("-a", lambda: ODD_TEXTS, params="@x") == ODD_TEXTS
    replayed: object = strata.once("-a", never, params="@x")
    assert replayed == ODD_TEXTS
    raises(strata.StrataError, "mismatch", strata.once, "-a", never)

    raises(OSError, "reset", strata.once, "b", throwing(OSError("reset")))
    raises(strata.InDoubt, "pending", strata.once, "b", never, wait=0)

    refused = throwing(strata.NothingHappened("busy"))
    raises(strata.NothingHappened, "busy", strata.once, "outer", lambda: strata.once("inner", refused))
    assert strata.once("inner", lambda: 2) == 2
    raises(strata.InDoubt, "pending", strata.once, "outer", never)

    assert len(strata.once("long", lambda: "x" * 200_000)) == 200_000
    raises(strata.ResultLost, "too long", strata.once, "long", never)
    raises(strata.ResultLost, "not JSON", strata.once, "odd", object)
    raises(strata.ResultLost, "not JSON", strata.once, "odd", never)

    def slow() -> str:
        raises(strata.StrataError, "in_progress", strata.once, "shared", never, wait=0)
        return os.urandom(8).hex()

    with ThreadPoolExecutor() as pool:
        assert len(set(pool.map(strata.once, ["shared"] * 3, [slow] * 3))) == 1

    async def asynchronous() -> None:
        pass

    raises(TypeError, "cannot await", strata.once, "async", asynchronous)


def tasks_and_facts() -> None:
    assert strata.get_fact("-api", "note") is None
    for text in ODD_TEXTS:
        strata.set_fact("-api", "note", text)
        assert strata.get_fact("-api", "note") == text

    first = strata.add_task("@first", data="-", key="k", channel="mail")
    assert strata.add_task("@first", key="k") == first
    second = strata.add_task("--second", after=[first])
    with strata.next_task(channel="mail") as task:
        assert (task.id, task.title, task.data) == (first, "@first", "-")
        task.result = "sent"
        with raises(strata.NoTask, ""), strata.next_task():
            never()
    assert strata.call("show", first)["result"] == "sent"

    with raises(KeyboardInterrupt, ""), strata.next_task():
        raise KeyboardInterrupt
    with raises(OSError, "again"), strata.next_task(retry_in=0.001):
        raise OSError("again")
    with raises(OSError, "broken"), strata.next_task(wait=50), strata.lock("db"):
        raise OSError("broken")
    shown = strata.call("show", second)
    assert shown["state"] == "failed" and "broken" in shown["reason"]
    assert strata.call("lock", "list") == []


def surprises() -> None:
    raises(TypeError, "a string", strata.once, None, never)
    raises(TypeError, "a string", strata.set_fact, "api", "port", None)
    raises(TypeError, "a function", strata.once, "a", "receipt")
    raises(TypeError, "a function", strata.once, "a", lambda: (yield))
    assert strata.call("op", "list") == []

    home = os.getcwd()
    strata.add_task("fork and move")
    with strata.next_task(wait=-1) as task, strata.lock("db", wait=float("inf")):
        if os.fork() == 0:
            sys.exit()
        os.wait()
        assert len(strata.call("lock", "list")) == 1
        strata.once("move", lambda: os.chdir("/"))
        task.result = {"sent": True}
    os.chdir(home)
    assert strata.call("show", task.id)["result"] == '{"sent": true}'

    strata.add_task("cancelled")
    with raises(strata.LeaseLost, "cancelled"), strata.next_task() as task:
        strata.call("cancel", task.id)
    assert strata.call("status")["tasks"]["claimed"] == 0

    strata.call("op", "prune", "--older-than=0")
    raises(strata.StrataError, "ended earlier", strata.once, "move", never)


def speed_up_time() -> None:
    """A slow machine must not end a lease. So pauses shrink now, but the clock hurries only when the test says so."""
    real_wait, real_clock = threading.Event.wait, time.monotonic
    calm_at = real_clock()

    def clock() -> float:
        nonlocal calm_at
        now = real_clock()
        if not Path(os.environ["MARKS"], "hurry").exists():
            calm_at = now
        return calm_at + (now - calm_at) * SPEEDUP

    def wait(event: threading.Event, seconds: "float | None" = None) -> bool:
        assert seconds is None or seconds < LEASE_SECONDS
        return real_wait(event, seconds and seconds / SPEEDUP)

    patch("time.monotonic", clock).start()
    patch("threading.Event.wait", wait).start()


def await_loss() -> None:
    """The test takes the task away, or stops the server."""
    def effect() -> None:
        send("slow")
        while True:
            task.check()
            time.sleep(0.05)

    speed_up_time()
    with raises(strata.LeaseLost, os.environ["LOSS"]), strata.next_task(lease=LEASE_SECONDS) as task:
        with strata.lock("db", lease=LEASE_SECONDS):
            strata.once("slow", effect, lease=LEASE_SECONDS)


def secret() -> None:
    """The workspace has a remote, so its screen refuses the result."""
    token = "ghp_" + "A1b2" * 9
    assert strata.once("rotate", lambda: token) == token
    raises(strata.ResultLost, "secret", strata.once, "rotate", never)
    raises(strata.StrataError, "looks like", lambda: strata.add_task("deploy", data=token))


def sleeps() -> None:
    """While a machine sleeps, only its wall clock goes on."""
    with raises(strata.LeaseLost, "not renewed in time"), strata.next_task(lease=LEASE_SECONDS) as task:
        task.check()
        patch("time.time", return_value=time.time() + LEASE_SECONDS + 1).start()
        task.check()


if __name__ == "__main__":
    globals()[sys.argv[1]]()
