"""Copies of a workspace that exchange records over TLS on 127.0.0.1. Environment: STRATA, NODE."""

import json
import os
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any, Callable

STRATA = os.path.abspath(os.environ["STRATA"])
NODE = os.path.abspath(os.environ["NODE"])
PATIENCE_S = float(os.environ.get("PATIENCE_S", 120))


def wait_for(what: str, happened: Callable[[], object]) -> None:
    deadline, pause_s = time.monotonic() + PATIENCE_S, 0.01
    while not happened():
        assert time.monotonic() < deadline, f"this never happened: {what}"
        time.sleep(pause_s := min(0.3, pause_s * 1.5))


def certify(keys: Path, name: str) -> None:
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    command += f" -subj /CN={name} -keyout {name}.key -out {name}.crt"
    if name != "ca":
        command += " -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE"
    keys.mkdir(exist_ok=True)
    subprocess.run(command.split(), cwd=keys, check=True, capture_output=True)


class Node:
    def __init__(self, home: Path, name: str, git: bool) -> None:
        self.name, self.root, self.keys = name, home / name, home / "keys"
        self.state = self.root / (".git/strata" if git else ".strata")
        self.env = {"PATH": os.environ["PATH"], "HOME": str(home), "STRATA_AGENT": f"at-{name}"}
        self.port = 0
        self.peers = "peers"
        self.process: subprocess.Popen[str] | None = None
        self.root.mkdir()
        if git:
            self.run("git", "init", "-q")
        self.strata("init", "--name", name)
        certify(self.keys, name)

    def run(self, *command: str, check: bool = True) -> str:
        done = subprocess.run(
            command, cwd=self.root, env=self.env, stdin=subprocess.DEVNULL, capture_output=True, text=True
        )
        assert done.returncode == 0 or not check, f"{command}: {done.stdout}{done.stderr}"
        return done.stdout

    def strata(self, *args: str) -> str:
        return self.run(STRATA, *args)

    def data(self, *args: str) -> Any:
        return json.loads(self.strata("--json", *args))["data"]

    def shows(self, text: str, *args: str) -> None:
        wait_for(f"{text} in {args} on {self.name}", lambda: text in self.run(STRATA, *args, check=False))

    def file_shows(self, text: str, name: str) -> None:
        """Runs no command, as that would update the file."""
        file = self.root / name
        wait_for(f"{text} in {file}", lambda: file.exists() and text in file.read_text())

    def fill(self, count: int) -> None:
        lines = (f'{{"entity":"e{i}","attribute":"a","value":"{i:01000}"}}\n' for i in range(count))
        (self.root / "facts.jsonl").write_text("".join(lines))
        self.strata("import", "facts.jsonl")

    def start(self) -> None:
        command = map(str, (NODE, self.name, self.root, self.state, self.keys))
        pipe = subprocess.PIPE
        self.process = subprocess.Popen(list(command), env=self.env, stdin=pipe, stdout=pipe, text=True)
        assert self.process.stdout
        self.port = int(self.process.stdout.readline())
        self.tell(self.peers)

    def kill(self) -> None:
        if process := self.process:
            self.process = None
            process.kill()
            process.communicate()
            assert process.returncode == -9, f"{self.name} had ended with {process.returncode}"

    def tell(self, line: str) -> str:
        assert self.process and self.process.stdin and self.process.stdout
        print(line, file=self.process.stdin, flush=True)
        return self.process.stdout.readline().strip()

    def knows(self, *reached: "Node", unreached: str = "") -> None:
        words = [f"{n.name}=127.0.0.1:{n.port}" for n in reached] + [f"{n}=" for n in unreached]
        self.peers = " ".join(["peers", *words])
        self.tell(self.peers)

    def reports(self, text: str, other: "Node") -> None:
        wait_for(f"{self.name} reports {text}", lambda: text in self.tell(f"state {other.name}"))


class Nodes:
    def __init__(self) -> None:
        self._directory = tempfile.TemporaryDirectory(prefix="strata-nodes-")
        self.home = Path(self._directory.name).resolve()
        self.all: list[Node] = []
        certify(self.home / "keys", "ca")

    def add(self, names: str, git: bool = False) -> list[Node]:
        """One running node for each letter."""
        for name in names:
            self.all.append(node := Node(self.home, name, git))
            if node is not self.all[0]:
                node.strata("merge-state", str(self.all[0].root))
            node.start()
        return self.all

    def close(self) -> None:
        for node in self.all:
            node.kill()
        self._directory.cleanup()


def connect(*nodes: Node) -> None:
    for node in nodes:
        node.knows(unreached="".join(n.name for n in nodes))
    for node in nodes:
        node.knows(*nodes)


def agree(*nodes: Node) -> None:
    wait_for("equal checksums", lambda: len({n.data("status")["digest"] for n in nodes}) == 1)
