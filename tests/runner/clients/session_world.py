"""A workspace with a home directory of its own, and nothing of the caller's environment."""
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

Json = dict[str, Any]
Process = subprocess.Popen[str]


def name_in(text: str) -> str:
    return str(re.findall(r"Strata: you are ([\w.-]+)", text)[-1])


class World(unittest.TestCase):
    patience = 30.0  # seconds

    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True))).resolve()
        self.tree, self.home, self.bin = (self.root / name for name in ("tree", "home", "bin"))
        for folder in self.tree, self.home, self.bin:
            folder.mkdir()
        (self.bin / "strata").symlink_to(Path(os.environ["STRATA"]).resolve())
        (self.bin / "systemd-inhibit").symlink_to("/bin/true")
        if node := shutil.which("node"):  # /usr/bin may have an older one
            (self.bin / "node").symlink_to(node)
        self.env = {"HOME": str(self.home), "PATH": f"{self.bin}:/usr/bin:/bin", "SHELL": "/bin/bash"}
        self.env |= {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        self.sh("git init -q . && strata init --new --name desk")

    def sh(self, command: str, status: int = 0) -> str:
        """Standard output; after a failure, standard error too."""
        done = subprocess.run(["bash", "-c", command], cwd=self.tree, env=self.env, text=True, capture_output=True,
                              stdin=subprocess.DEVNULL, timeout=4 * self.patience, check=False)
        self.assertEqual(done.returncode, status, f"{command}: {done.stdout}{done.stderr}")
        return (done.stdout + (done.stderr if status else "")).strip()

    def data(self, words: str) -> Any:
        return json.loads(self.sh(f"strata {words} --json"))["data"]

    def agents(self) -> Json:
        return {agent["agent"]: agent for agent in self.data("agent list")["agents"]}

    def eventually(self, condition: Callable[[], object]) -> None:
        end = time.monotonic() + self.patience
        while not condition():
            self.assertLess(time.monotonic(), end, "the condition never held")
            time.sleep(0.05)

    def start(self, argv: list[str], env: dict[str, str] | None = None, **streams: Any) -> Process:
        streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE} | streams
        process = self.enterContext(subprocess.Popen(argv, cwd=self.tree, env=self.env | (env or {}), text=True,
                                                     start_new_session=True, **streams))
        self.addCleanup(self.kill, process)
        return process

    @staticmethod
    def kill(process: Process) -> None:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    @staticmethod
    def send(process: Process, message: Json) -> None:
        print(json.dumps(message), file=process.stdin, flush=True)

    def request(self, server: Process, method: str, **params: Any) -> Any:
        assert server.stdout
        self.send(server, {"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
        return next(reply for reply in map(json.loads, server.stdout) if reply.get("id") == 1)["result"]

    def connect(self, **env: str) -> Process:
        server = self.start(["strata", "mcp"], env)
        self.request(server, "initialize", protocolVersion="2025-11-25")
        return server

    def tool(self, server: Process, name: str, meta: Json | None = None, **arguments: Any) -> str:
        return str(self.request(server, "tools/call", name=name, arguments=arguments, _meta=meta or {})["content"][0]["text"])

    def six_agents(self, *claude_shells: Callable[[str], str]) -> None:
        """Two MCP connections and two plain shells join two sessions of Claude Code. Each takes a task."""
        self.sh("for n in 1 2 3 4 5 6; do strata add job$n; done")
        for shell in claude_shells:
            shell("strata next")
            self.tool(self.connect(), "next")
            prime = self.sh("strata prime")
            self.assertNotIn("your task", prime)
            self.sh(re.findall("Put `(.*?)` before", prime)[0] + " strata next")
        self.assertEqual({name: agent["tasks"] for name, agent in self.agents().items()},
                         {f"{client}-{n}": 1 for client in ("claude", "mcp", "agent") for n in (1, 2)})
