"""A workspace with its server, a job that has only STRATA_URL, and a relay between the two."""
import contextlib
import json
import os
import pty
import re
import select
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

STRATA = os.path.abspath(os.environ.get("STRATA", "build/strata"))
PATIENCE_S = 60

Done = subprocess.CompletedProcess[bytes]


class Request:
    """One request, as the relay has read it."""

    def __init__(self, stream: socket.socket) -> None:
        self.raw = b""
        while b"\r\n\r\n" not in self.raw:
            self.read(stream)
        head = self.raw.partition(b"\r\n\r\n")[0].decode()
        self.target = head.split()[1]
        self.headers = {name.lower(): value for name, value in re.findall(r"\r\n([\w-]+): ([^\r]*)", head)}
        while len(self.raw) < len(head) + 4 + int(self.headers["content-length"]):
            self.read(stream)

    def read(self, stream: socket.socket) -> None:
        piece = stream.recv(65536)
        if not piece:
            raise ConnectionError
        self.raw += piece


# Gets a request, and a function that passes it on and returns the answer. Returns what the job gets.
Policy = Callable[[Request, Callable[[], bytes]], bytes]


class Relay:
    def __init__(self, server_port: int, tls: ssl.SSLContext | None = None) -> None:
        self.server_port, self.tls = server_port, tls
        self.requests: list[Request] = []
        self.policy: Policy = lambda request, forward: forward()
        self.closed = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with self.listener:
            while not self.closed.is_set():
                if select.select([self.listener], [], [], 0.1)[0]:
                    threading.Thread(target=self.serve, args=self.listener.accept()[:1], daemon=True).start()

    def serve(self, stream: socket.socket) -> None:
        with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
            stack.enter_context(stream)
            if self.tls:
                stream = stack.enter_context(self.tls.wrap_socket(stream, server_side=True))
            request = Request(stream)
            self.requests.append(request)
            stream.sendall(self.policy(request, lambda: self.forward(request)))

    def forward(self, request: Request) -> bytes:
        headers = request.headers | {"host": f"127.0.0.1:{self.server_port}", "connection": "close"}
        route = request.target[request.target.index("/v1/"):]
        head = f"POST {route} HTTP/1.1\r\n" + "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        with socket.create_connection(("127.0.0.1", self.server_port)) as server:
            server.sendall(head.encode() + b"\r\n" + request.raw.partition(b"\r\n\r\n")[2])
            return b"".join(iter(lambda: server.recv(65536), b""))

    def go_silent(self) -> None:
        """From now on, it takes each request and never answers, as a broken network does."""
        def swallow(request: Request, forward: Callable[[], bytes]) -> bytes:
            self.closed.wait(PATIENCE_S)
            return b""
        self.policy = swallow


class RemoteWorld(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.box, self.job_dir, self.marks = self.home / "box", self.home / "job", self.home / "marks"
        for folder in self.box, self.job_dir, self.marks:
            folder.mkdir()

        self.env = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        self.env |= {"PATH": os.environ["PATH"], "HOME": str(self.home), "STRATA": STRATA, "MARKS": str(self.marks)}
        self.local("init", "--new")
        self.secret = self.person("access", "grant", "ci", "--tasks", "-q").strip()

        self.port = 0
        self.start_server()
        self.relay = self.new_relay()

        # Whatever a job writes for itself would end up in its directory.
        self.job_env = self.env | {"HOME": str(self.job_dir), "TMPDIR": str(self.job_dir),
                                   "STRATA_URL": self.relay.url, "STRATA_SECRET": self.secret}

    def start_server(self) -> None:
        """On the port that it had before, if any."""
        self.server = subprocess.Popen([STRATA, "serve", "-q", "--port", str(self.port)], cwd=self.box, env=self.env,
                                       stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        self.enterContext(self.ending(self.server))
        assert self.server.stdout
        self.port = int(self.server.stdout.readline().split(b":")[2].partition(b"/")[0])

    def kill_server(self) -> None:
        self.server.kill()
        self.server.wait()

    @contextlib.contextmanager
    def ending(self, process: "subprocess.Popen[bytes]") -> Iterator[None]:
        with process:
            try:
                yield
            finally:
                process.kill()

    def new_relay(self, tls: ssl.SSLContext | None = None) -> Relay:
        relay = Relay(self.port, tls)
        self.addCleanup(relay.closed.set)
        return relay

    def checked(self, done: Done, status: int | None) -> Done:
        if status is not None:
            self.assertEqual(done.returncode, status, f"{done.args}: {done.stdout!r} {done.stderr!r}")
        return done

    def local(self, *words: str, status: int | None = 0) -> Done:
        done = subprocess.run([STRATA, *words], cwd=self.box, env=self.env, stdin=subprocess.DEVNULL,
                              capture_output=True, timeout=PATIENCE_S, check=False)
        return self.checked(done, status)

    def data(self, *words: str) -> Any:
        return json.loads(self.local("--json", *words).stdout)["data"]

    def person(self, *words: str) -> str:
        keyboard, terminal = pty.openpty()
        with open(keyboard, "rb"), open(terminal, "rb"):
            done = subprocess.run([STRATA, *words], cwd=self.box, env=self.env, stdin=terminal,
                                  capture_output=True, timeout=PATIENCE_S, check=False)
        return self.checked(done, 0).stdout.decode()

    def job(self, *words: str, status: int | None = 0, given: bytes = b"", program: str = STRATA,
            env: dict[str, str] | None = None) -> Done:
        done = subprocess.run([program, *words], cwd=self.job_dir, env=self.job_env | (env or {}), input=given,
                              capture_output=True, timeout=PATIENCE_S, check=False)
        self.assertNotIn(self.secret.encode(), done.stdout + done.stderr)
        return self.checked(done, status)

    def start_job(self, *words: str, env: dict[str, str] | None = None) -> "subprocess.Popen[bytes]":
        process = subprocess.Popen([STRATA, *words], cwd=self.job_dir, env=self.job_env | (env or {}),
                                   stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
        self.enterContext(self.ending(process))
        return process

    def until(self, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not condition():
            self.assertLess(time.monotonic(), deadline, "it did not happen in time")
            time.sleep(0.05)

    def marked(self, name: str) -> list[str]:
        """The lines that commands have appended to $MARKS/NAME."""
        path = self.marks / name
        return path.read_text().splitlines() if path.exists() else []
