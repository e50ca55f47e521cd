"""A real etcd, machines that use it, and a relay that can tamper with their requests. All use Unix sockets."""
import base64
import http.client
import http.server
import json
import os
import random
import shutil
import signal
import socket
import socketserver
import subprocess
import tempfile
import threading
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[5]
STRATA = os.path.abspath(os.environ["STRATA"])
CALLS = os.path.abspath(os.environ["SERVICE_CALLS"])
ETCD = os.environ.get("STRATA_ETCD") or subprocess.check_output([ROOT / "scripts/debian-tool.sh", "etcd"], text=True).strip()

Json = dict[str, Any]
Reply = tuple[int, Json]
Tamper = Callable[[str, Json], Reply | None]  # None closes the connection without an answer


def eventually(condition: Callable[[], object]) -> None:
    for _ in range(3000):
        if condition():
            return
        time.sleep(0.02)
    raise AssertionError("the condition never held")


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Etcd:
    def __init__(self) -> None:
        self.dir = Path(tempfile.mkdtemp(prefix="strata-etcd-", dir="/tmp"))
        self.socket, self.data = self.dir / "client:1", self.dir / "default.etcd"

    def start(self, *options: str) -> None:
        for left in self.dir.glob("*:*"):
            left.unlink()
        client, peer = "unix://client:1", "unix://localhost:2"
        self.process = subprocess.Popen(
            [ETCD, f"--listen-client-urls={client}", f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}",
             f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}", "--heartbeat-interval=20",
             "--election-timeout=100", *options], cwd=self.dir, stderr=subprocess.DEVNULL)
        eventually(self.answers)

    def answers(self) -> bool:
        try:
            return self.post("/v3/kv/deleterange", {"key": encoded("none")})[0] == 200
        except OSError:
            return False

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def remove(self) -> None:
        self.kill()
        shutil.rmtree(self.dir)

    def post(self, path: str, body: Json) -> Reply:
        connection = http.client.HTTPConnection("localhost")
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.settimeout(60)
            connection.sock.connect(str(self.socket))
            connection.request("POST", path, json.dumps(body))
            reply = connection.getresponse()
            return reply.status, json.load(reply)


class Relay(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True
    request_queue_size = 64
    tamper: Tamper

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Clients abandon requests."""


class Relayed(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Relay

    def do_POST(self) -> None:
        reply = self.server.tamper(self.path, json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.close_connection = reply is None
        if reply is not None:
            body = json.dumps(reply[1]).encode()
            self.wfile.write(b"HTTP/1.1 %d x\r\nContent-Length: %d\r\n\r\n%s" % (reply[0], len(body), body))


class Machine:
    def __init__(self, test: "World", name: str) -> None:
        self.test, self.dir = test, test.dir / name
        self.state = self.dir / ".strata"

    def run(self, *words: str | Path, program: str = STRATA) -> "subprocess.CompletedProcess[str]":
        return subprocess.run([program, *words], cwd=self.dir, text=True, capture_output=True, timeout=120,
                              stdin=subprocess.DEVNULL, env={"PATH": os.environ["PATH"], "HOME": str(self.test.dir)})

    def strata(self, *words: str | Path, program: str = STRATA) -> str:
        done = self.run(*words, program=program)
        assert done.returncode == 0, done
        return done.stdout.strip()

    def call(self, *calls: str) -> str:
        return self.strata(*calls, program=CALLS)

    def refuses(self, error: str, *calls: str) -> None:
        done = self.run(*calls, program=CALLS)
        assert done.returncode == 1 and error in done.stdout, done

    def known_outcome(self, call: str) -> str:
        """On a busy machine, the engine repeats a request. Then a refusal that may pass is not certain."""
        outputs = (self.run(call, program=CALLS).stdout.strip() for _ in range(50))
        return next(output for output in outputs if "outcome_unknown" not in output)

    def start(self, *calls: str) -> "subprocess.Popen[str]":
        process = self.test.enterContext(subprocess.Popen([CALLS, *calls], cwd=self.dir, text=True, stdout=subprocess.PIPE))
        self.test.addCleanup(process.kill)
        return process

    def stopped(self, *calls: str) -> "subprocess.Popen[str]":
        process = self.start(*calls)
        assert os.WIFSTOPPED(os.waitpid(process.pid, os.WUNTRACED)[1])
        return process

    def connect(self, target: Path, name: str = "member.sock") -> None:
        link = self.state / "cluster" / name
        link.parent.mkdir(exist_ok=True)
        link.unlink(missing_ok=True)
        link.symlink_to(target)

    def relay(self, tamper: Tamper) -> None:
        path = self.test.etcd.dir / f"relay-{random.getrandbits(32)}"
        relay = self.test.enterContext(Relay(str(path), Relayed))
        relay.tamper = tamper
        threading.Thread(target=relay.serve_forever, args=(0.05,)).start()
        self.test.addCleanup(relay.shutdown)
        self.connect(path)

    def head(self) -> tuple[int, int, str]:
        self.run("follow", program=CALLS)
        shown = json.loads(self.strata("coordinator", "show", "--json"))["data"]
        return shown["generation"], shown["position"], shown["head"]

    def locks(self) -> list[str]:
        """The locks that the entries in this machine's log ask for, in order."""
        files = sorted((self.state / "strong/log").glob("*/*.jsonl"))
        lines = [line for file in files for line in file.read_text().split("\n")[:-1]]
        return [op["k"] for line in lines for op in json.loads(line)["o"] if op["op"] == "lease-acquire"]


def resume(process: "subprocess.Popen[str]") -> str:
    process.send_signal(signal.SIGCONT)
    return process.communicate(timeout=120)[0].strip()


class World(unittest.TestCase):
    """The tests of a class share an etcd. Each has a cluster of its own in it."""
    etcd: Etcd

    @classmethod
    def setUpClass(cls) -> None:
        cls.etcd = Etcd()
        cls.addClassCleanup(cls.etcd.remove)
        cls.etcd.start()

    def setUp(self) -> None:
        self.dir = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.cluster = random.getrandbits(60)

    def alone(self, name: str) -> Machine:
        machine = Machine(self, name)
        machine.dir.mkdir()
        machine.strata("init", "--new", "--name", name[:20])
        machine.connect(self.etcd.socket)
        return machine

    def join(self, name: str, first: Machine) -> Machine:
        """The new machine has the records of the first, and none of its ledger."""
        machine = self.alone(name)
        machine.strata("merge-state", first.dir)
        shutil.rmtree(machine.state / "strong")
        machine.call(f"attach={self.cluster}", "follow")
        return machine

    def pair(self) -> tuple[Machine, Machine]:
        desk = self.alone("desk")
        desk.call(f"in={self.cluster}")
        return desk, self.join("box", desk)

    def key(self, name: str) -> str:
        return encoded(f"strata/{self.cluster:016x}/{name}")

    def keys(self, folder: str) -> dict[str, bytes]:
        reply = self.etcd.post("/v3/kv/range", {"key": self.key(folder + "/"), "range_end": self.key(folder + "0")})[1]
        return {base64.b64decode(pair["key"]).decode().split("/", 2)[2]: base64.b64decode(pair["value"])
                for pair in reply.get("kvs", [])}

    def put(self, name: str, value: str) -> bool:
        return self.etcd.post("/v3/kv/put", {"key": self.key(name), "value": encoded(value)})[0] == 200
