"""Idempotency keys, tasks, locks and facts. The guide is docs/guides/programs.md in Strata's manual.

Each step runs `strata --json`, which finds the workspace or STRATA_URL, and makes every decision.
Durations are in seconds. Any thread or process may call these functions.
"""
from __future__ import annotations

import inspect
import json
import logging
import math
import os
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Any, TypeVar, cast

_T = TypeVar("_T")
_RENEWALS_IN_LEASE = 4  # so that two may fail
_POLL_SECONDS = 0.5
_OUTAGE_SECONDS_MAX = 60
_DURATION_SECONDS_MAX = 365 * 24 * 3600  # stands for infinity
_EVIDENCE_LENGTH_MAX = 1000  # it must fit on a command line


class StrataError(Exception):
    """`code` is an error code of --json, such as "unavailable", or an answer of `op begin`, such as "mismatch"."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message

    def __str__(self) -> str:
        return self.message


class InDoubt(StrataError):
    """The effect may have happened. It does not run again until an operator settles it."""


class ResultLost(StrataError):
    """The effect has happened, but its result was too long to save, or is not JSON."""


class LeaseLost(StrataError):
    """Another agent may have the task or the lock now."""


class NoTask(StrataError):
    """No task is ready."""


class NothingHappened(Exception):
    """Raise this inside once() if the effect certainly did not happen. The next call then runs it again."""

    _key: str | None = None  # of the innermost once(); it proves nothing about an enclosing one


def call(*words: str, stdin: str = "") -> Any:
    """Runs a command, and returns the `data` of its JSON. The word "-" stands for the text `stdin`."""
    return _call_in(None, words, stdin)


def _text(value: object) -> str:
    """Converting other values would hide mistakes: all callers that lack a key would share the key "None"."""
    if not isinstance(value, str):
        raise TypeError(f"expected a string, not {type(value).__name__}")
    return value


def _call_in(directory: str | None, words: Sequence[str], stdin: str) -> Any:
    # If this process died while it filled a pipe, the command would save half a text. So it reads a file.
    with tempfile.TemporaryFile() as file:
        file.write(f"{_text(stdin)}\n".encode(errors="backslashreplace"))
        file.seek(0)
        try:
            done = subprocess.run(["strata", "--json", *words], stdin=file, capture_output=True, cwd=directory)
        except OSError as error:
            raise StrataError("io", f"cannot run strata, which must be on the PATH: {error}") from error

    remarks = [json.loads(line) for line in done.stderr.splitlines() if line.startswith(b'{"schema_version"')]
    for remark in remarks:
        if "warning" in remark:
            logging.getLogger(__name__).warning(remark["warning"])
        if failure := remark.get("error"):
            raise StrataError(failure["code"], f"{failure['message']}\n{failure['hint']}".strip())
    if not done.stdout.endswith(b"\n"):
        raise StrataError("outcome_unknown", f"strata ended with {done.returncode}, and gave no answer")
    return json.loads(done.stdout)["data"]


def _option(name: str, value: object) -> list[str]:
    return [] if value is None else [f"{name}={value}"]


def _duration(name: str, seconds: float | None) -> list[str]:
    if seconds is None:
        return []
    bounded = min(max(seconds, 0), _DURATION_SECONDS_MAX)
    return [f"{name}={round(bounded * 1000)}ms"]


class _Moment:
    """The monotonic clock stops while the machine sleeps, and the wall clock can be set back. So both count."""

    def __init__(self) -> None:
        self._monotonic = time.monotonic()
        self._wall = time.time()

    def age(self) -> float:
        return max(time.monotonic() - self._monotonic, time.time() - self._wall)


class Lease:
    """Something that this process holds. `token` is its fencing token, or None for a task that needs no claim."""

    def __init__(self, name: str, grant: Any, asked_at: _Moment) -> None:
        self.token: int | None = grant["token"]
        self._name = name
        self._seconds: float = grant.get("lease_ms", math.inf) / 1000
        self._renewed_at = asked_at
        self._loss: LeaseLost | None = None
        self._pid = os.getpid()
        self._directory = ""  # it selects the workspace, and the caller may leave it
        with suppress(FileNotFoundError):
            self._directory = os.getcwd()

    def check(self) -> None:
        """Raises LeaseLost if a renewal was refused, or none succeeded in time. It runs no command."""
        if self._loss is None and self._renewed_at.age() > self._seconds:
            self._loss = LeaseLost("lease_lost", f"the lease on {self._name} was not renewed in time")
        if self._loss is not None:
            raise self._loss

    def _step(self, *words: str, stdin: str = "") -> None:
        directory = self._directory if os.path.isdir(self._directory) else None
        try:
            _call_in(directory, [*words, *_option("--token", self.token), "--", self._name], stdin)
        except StrataError as error:
            if error.code != "conflict":
                raise
            self._loss = LeaseLost("lease_lost", error.message)
            raise self._loss from None

    def _end(self, *words: str, stdin: str = "", patience: float = _OUTAGE_SECONDS_MAX) -> None:
        """Only this process knows the outcome of the work, so it waits for the end of a short outage."""
        if os.getpid() != self._pid:
            return  # a child of fork() leaves the block, but its parent is still inside

        deadline = time.monotonic() + patience
        while True:
            try:
                return self._step(*words, stdin=stdin)
            except StrataError as error:
                if error.code != "unavailable" or time.monotonic() >= deadline:
                    raise
            time.sleep(_POLL_SECONDS)

    def _end_with_text(self, words: list[str], text: str, patience: float = _OUTAGE_SECONDS_MAX) -> None:
        """The work is over, so its end must be recorded even if the text is refused for a secret."""
        try:
            self._end(*words, stdin=text, patience=patience)
        except StrataError as error:
            if error.code != "denied":
                raise
            self._end(*words, stdin="not saved: it seems to have a secret", patience=patience)

    def _try_end(self, *words: str) -> None:
        """The lease expires without this step, so its failure need not hide the caller's own error."""
        with suppress(StrataError, OSError):
            self._end(*words, patience=0)

    @contextmanager
    def _renewed(self, command: list[str], option: str) -> Iterator[None]:
        pause = self._seconds / _RENEWALS_IN_LEASE
        ended = threading.Event()

        def renew() -> None:
            asked_at = _Moment()
            self._step(*command, *_duration(option, self._seconds))
            self._renewed_at = asked_at

        def keep_renewing() -> None:
            while not ended.wait(pause) and self._loss is None:
                with suppress(StrataError, OSError):
                    renew()

        # After a long wait, the age of the grant is unknown.
        if self._renewed_at.age() > pause:
            renew()
        if self.token is not None:
            threading.Thread(target=keep_renewing, daemon=True).start()
        try:
            yield
        finally:
            ended.set()


def once(key: str, effect: Callable[[], _T], *, params: str = "", wait: float = math.inf,
         lease: float | None = None, flags: Sequence[str] = ()) -> _T:
    """Runs `effect` at most once for this key. Every caller gets its result, after a round trip through JSON.

    An exception leaves the operation in doubt, unless it is NothingHappened. The same key with other `params` is
    refused. While another caller runs the effect, this one waits for up to `wait`. `flags` go to `strata op begin`.
    """
    if not callable(effect) or inspect.isgeneratorfunction(effect) or inspect.isasyncgenfunction(effect):
        raise TypeError("once() needs a function that does the work when it is called")
    if inspect.iscoroutinefunction(effect):
        raise TypeError("once() cannot await: give it a plain function")

    words = ["op", "begin", f"--key={_text(key)}", "--params=-", "--retry", "--renewing", *_duration("--term", lease), *flags]
    deadline = time.monotonic() + wait
    while True:
        asked_at = _Moment()
        begun = call(*words, stdin=params)
        answer, operation = begun["answer"], begun["operation"]
        if answer != "in_progress" or time.monotonic() >= deadline:
            break
        _await_end(operation["key"], deadline)

    if answer == "run":
        return cast(_T, _decode(key, _run(Lease(operation["key"], begun, asked_at), effect)))
    if answer == "in_doubt":
        raise InDoubt(answer, f"{key} may have happened: do not use another key; see `strata pending`")
    if answer == "pruned":
        raise StrataError(answer, f"{key} has ended earlier, and its result was pruned: do not use another key; "
                                  "`strata op show` says whether it happened")
    if answer != "replay":
        raise StrataError(answer, f"{key} was not run now ({answer}): do not use another key; see `strata op show`")
    if operation.get("result_cut"):
        raise ResultLost("result_lost", f"{key} has happened, but its result was too long to save")
    return cast(_T, _decode(key, operation["result"]))


def _await_end(key: str, deadline: float) -> None:
    while time.monotonic() < deadline:
        time.sleep(_POLL_SECONDS)
        if not call("op", "show", "--", key)["alive"]:
            return


def _run(run: Lease, effect: Callable[[], object]) -> str:
    with run._renewed(["op", "renew"], "--term"):
        run._step("op", "start")
        try:
            result = effect()
            if inspect.isawaitable(result):
                raise TypeError("once() cannot await: the function must finish its work before it returns")
        except BaseException as error:
            if isinstance(error, NothingHappened) and error._key in (None, run._name):
                error._key = run._name
                run._end("op", "refuse", f"--evidence={repr(error)[:_EVIDENCE_LENGTH_MAX]}")
            else:
                run._try_end("op", "abandon")
            raise

        text = _encode(result)
        try:
            run._end_with_text(["op", "report", "--result=-"], text)
        except StrataError as error:
            raise InDoubt("in_doubt", f"{run._name} has run, but that could not be recorded: {error}") from error
        return text


def _encode(result: object) -> str:
    """The effect has happened, so even a result without a JSON form gets a text to report."""
    try:
        return json.dumps(result)
    except (TypeError, ValueError) as error:
        return f"not saved: {error}"


def _decode(key: str, text: str) -> Any:
    try:
        return json.loads(text) if text else None
    except ValueError:
        raise ResultLost("result_lost", f"{key} has happened, but its result is not JSON: {text:.200}") from None


class Task(Lease):
    """A claimed task. Set `result` to save it when the task is done: a text as it is, another value as JSON."""

    def __init__(self, grant: Any, asked_at: _Moment) -> None:
        self.id = str(grant["seq"])
        self.title: str = grant["title"]
        self.data: str | None = grant["data"]
        self.last_checkpoint: str | None = grant["checkpoint"]
        self.result: object = None
        super().__init__(self.id, grant, asked_at)

    def checkpoint(self, text: str) -> None:
        """Saves progress. If this process dies, the next holder finds it in `last_checkpoint`."""
        self._step("checkpoint", "--data=-", stdin=text)
        self.last_checkpoint = text

    def _finish(self) -> None:
        result = "" if self.result is None else self.result
        try:
            self._end("done", "--result=-", stdin=result if isinstance(result, str) else _encode(result))
        except LeaseLost:
            self._try_end("release")  # the claim of a cancelled task stays until its holder ends it
            raise


@contextmanager
def next_task(*, channel: str | None = None, wait: float | None = None, lease: float | None = None,
              retry_in: float | None = None) -> Iterator[Task]:
    """Holds the most urgent ready task during the block. Raises NoTask if none is ready within `wait`.

    Afterwards the task is done. After an exception it has failed or, with `retry_in`, is tried again later.
    After KeyboardInterrupt or SystemExit, it is released.
    """
    options = [*_option("--channel", channel), *_duration("--wait", wait), *_duration("--term", lease)]
    asked_at = _Moment()
    try:
        task = Task(call("next", "--renewing", *options), asked_at)
    except StrataError as error:
        if error.code == "timeout":
            raise NoTask(error.code, error.message) from None
        raise

    with task._renewed(["renew"], "--term"):
        try:
            yield task
            if task._loss is not None:
                raise task._loss
        except BaseException as error:
            if isinstance(error, Exception) and task._loss is None:
                with suppress(StrataError, OSError):
                    task._end_with_text(["fail", "--reason=-", *_duration("--retry-in", retry_in)], repr(error), 0)
            else:
                task._try_end("release")
            raise
        task._finish()


def add_task(title: str, *, data: str | None = None, key: str | None = None, channel: str | None = None,
             after: Sequence[str] = (), flags: Sequence[str] = ()) -> str:
    """Returns the task's id. A second call with the same `key` adds nothing. `flags` go to `strata add`."""
    predecessors = [after] if isinstance(after, str) else after
    options = [*_option("--key", key), *_option("--channel", channel), *(f"--after={task}" for task in predecessors)]
    if data is not None:
        options.append("--data=-")
    if title.startswith("@"):
        title = "@" + title  # a single @ would name a file
    return str(call("add", *options, *flags, "--", title, stdin=data or "")["seq"])


@contextmanager
def lock(name: str, *, wait: float | None = None, lease: float | None = None) -> Iterator[Lease]:
    """Holds a lock during the block. If it is not free within `wait`, the error has the code "timeout"."""
    asked_at = _Moment()
    grant = call("lock", "acquire", "--renewing", *_duration("--wait", wait), *_duration("--ttl", lease), "--", name)
    held = Lease(name, grant, asked_at)
    with held._renewed(["lock", "renew"], "--ttl"):
        try:
            yield held
        except BaseException:
            held._try_end("lock", "release")
            raise
        held._end("lock", "release")


def set_fact(entity: str, attribute: str, value: str) -> None:
    """Replaces the value of an attribute."""
    call("fact", "set", "--", entity, attribute, "-", stdin=value)


def get_fact(entity: str, attribute: str) -> str | None:
    """Returns the value of an attribute, or None if it has none. For a set (`fact add`), use call()."""
    try:
        value: str | None = call("fact", "get", "--", entity, attribute)["value"]
    except StrataError as error:
        if error.code == "not_found":
            return None
        raise
    return value
