#!/usr/bin/env python3
"""Real Gateways of OpenClaw, with a mock model and a mock Telegram on loopback.

These tests do not pass yet, so clients.sh does not run them. They need CLIENTS and STRATA as there, and STRATA_ETCD.
"""
import json
import os
import subprocess
import threading
import time
import unittest
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from mock_model import Model, Move
from session_world import Json, Process, World, name_in

LIST_MESSAGE = "script -qec 'strata rules --once-tool message --key-from target' /dev/null"
BRIEF = {"action": "send", "channel": "telegram", "target": "42", "message": "the-brief"}
SEND: Move = ("tool_call", {"id": "message", "args": BRIEF})


class BotApi(BaseHTTPRequestHandler):
    server: "Channel"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        chat = {"id": 42, "type": "private"}
        results = {"getMe": {"id": 1, "is_bot": True, "first_name": "bot", "username": "test_bot"},
                   "getUpdates": [], "getChat": chat, "sendMessage": {"message_id": 77, "date": 1, "chat": chat}}
        method = self.path.rsplit("/", 1)[-1]
        if method == "getUpdates":
            time.sleep(5)
        if method == "sendMessage" and b"the-brief" in body:
            self.server.briefs += 1
            self.server.answers.wait()

        with suppress(OSError):  # the Gateway was killed
            self.send_response(200)
            self.send_header("content-type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps({"ok": True, "result": results.get(method, True)}).encode())

    do_GET = do_POST

    def log_message(self, *_: object) -> None:
        pass


class Channel(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), BotApi)
        self.briefs = 0
        self.answers = threading.Event()
        self.answers.set()
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Machine(World):
    """A home with OpenClaw, whose agents main and deploy each have their own directory."""
    patience = 600

    def __init__(self, test: unittest.TestCase, channel: Channel, port: int) -> None:
        super().__init__()
        test.addCleanup(self.doCleanups)
        self.setUp()
        self.tree = self.home / ".openclaw/workspace"
        self.tree.mkdir(parents=True)
        self.settings, self.log = self.home / ".openclaw/openclaw.json", self.root / "log"
        self.model = Model()
        self.gateway: Process

        for program in "openclaw", "node":
            (self.bin / program).symlink_to(Path(os.environ["CLIENTS"], program))
        (self.home / ".profile").write_text(f"PATH={self.env['PATH']}\n")
        self.settings.write_text(json.dumps({
            "gateway": {"mode": "local", "bind": "loopback", "port": port, "auth": {"mode": "token", "token": "test"}},
            "agents": {"ownership": "explicit", "defaults": {"model": {"primary": "mock/mock"}, "heartbeat": {"every": "0m"}},
                       "entries": {"main": {"workspace": str(self.tree)}, "deploy": {}}},
            "logging": {"file": str(self.root / "openclaw.log")},
            "bindings": [{"agentId": "deploy", "match": {"channel": "telegram"}}],
            "plugins": {"allow": ["telegram", "memory-core"]},
            "memory": {"search": {"provider": "none"}},
            "channels": {"telegram": {"botToken": "1:test", "apiRoot": f"http://127.0.0.1:{channel.server_port}"}},
            "models": {"providers": {"mock": {"baseUrl": self.model.url, "apiKey": "none", "api": "anthropic-messages",
                                              "timeoutSeconds": 3600,  # the test answers when it is ready
                                              "models": [{"id": "mock", "name": "mock"}]}}}}))

    def wire(self, options: str = "") -> None:
        report = self.data(f"init --agents --yes --wake {options}")["agents"]
        self.assertEqual(report["left"] + report["settings"]["left"], [])
        self.assertEqual({check["live"] for check in report["checks"]}, {True}, report)

    def change(self, change: Json) -> None:
        settings = json.loads(self.settings.read_text())
        settings["agents"]["entries"]["deploy"] |= change
        self.settings.write_text(json.dumps(settings))

    def boot(self) -> None:
        with self.log.open("a") as log:
            self.gateway = self.start(["openclaw", "gateway", "run"], stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def crash(self) -> None:
        """The model's open request gets an answer that no one reads."""
        self.kill(self.gateway)
        self.model.moves, old = type(self.model.moves)(), self.model.moves
        old.put(None)

    def hears(self) -> str:
        try:
            self.eventually(lambda: not self.model.requests.empty() or self.gateway.poll() is not None)
        finally:
            self.assertFalse(self.model.requests.empty(), self.log.read_text()[-3000:])
        return json.dumps(self.model.requests.get()["messages"])

    def does(self, move: Move) -> str:
        self.model.moves.put(move)
        return self.hears()

    def runs(self, command: str) -> str:
        return self.does(("exec", {"command": command, "yieldMs": 120000}))

    def has(self, text: str, part: str) -> None:
        self.assertTrue(part in text, f"{part!r} is not in ...{text[-1500:]}")


class Gateways(unittest.TestCase):
    def setUp(self) -> None:
        self.channel = Channel()
        self.addCleanup(self.channel.server_close)
        self.addCleanup(self.channel.shutdown)
        self.addCleanup(self.channel.answers.set)

    def test_one_gateway(self) -> None:
        m = Machine(self, self.channel, 18800)
        m.wire("--skip-heartbeats")
        m.sh(f"{LIST_MESSAGE} && strata fact set zebra stripes forty-two")
        m.sh("strata add job --for deploy")
        m.boot()

        first = m.hears()
        m.has(first, "waiting for you: task 1")
        self.assertEqual(name_in(first), "deploy-openclaw-1")
        m.sh("strata send deploy hello-there --agent bob")
        seen = m.runs("echo name=$(strata whoami).")
        m.has(seen, "name=deploy-openclaw-1.")
        m.has(seen, "hello-there")
        m.has(m.does(("tool_call", {"id": "strata__next", "args": {}})), "Task 1")
        m.has(m.does(("tool_call", {"id": "memory_search", "args": {"query": "zebra stripes"}})), "forty-two")
        m.has(m.does(None), "you still hold task 1")
        self.assertEqual(m.agents()["deploy-openclaw-1"]["tasks"], 1)
        m.does(SEND)
        self.assertEqual(self.channel.briefs, 1)
        m.model.moves.put(None)

        # The run has ended with its task, and the message is still unread.
        second = m.hears()
        m.has(second, "waiting for you: message 2")
        self.assertEqual(name_in(second), "deploy-openclaw-2")
        m.runs("strata inbox --ack && strata next")
        m.has(m.does(SEND), "ALREADY DONE")
        m.runs("strata done 1")
        m.model.moves.put(None)
        m.eventually(lambda: m.agents()["deploy-openclaw-2"]["presence"] == "ended")
        self.assertEqual(self.channel.briefs, 1)

        # A job has no task, so its name and time are in the key.
        job = m.sh("openclaw cron add --name brief --at 5s --agent deploy --session isolated --message go --no-deliver --json")
        self.assertEqual(name_in(m.hears()), "deploy-openclaw-3")
        m.does(SEND)
        m.has(m.does(SEND), "ALREADY DONE")
        minute = json.loads(job)["state"]["nextRunAtMs"] // 60_000
        elsewhere = {"session_id": "deploy/x", "tool_name": "message", "tool_input": BRIEF, "occasion": f"brief {minute}"}
        m.has(m.sh(f"echo '{json.dumps(elsewhere)}' | strata hook pre-tool --client openclaw", 2), "ALREADY DONE")
        m.model.moves.put(None)
        self.assertEqual(self.channel.briefs, 2)

        m.change({"heartbeat": {"every": "10s", "target": "none"}})
        m.eventually(lambda: "its heartbeat is skipped" in m.log.read_text() or not m.model.requests.empty())
        self.assertTrue(m.model.requests.empty())
        m.sh("sed -i /skip-heartbeats/d .strata/wired")
        m.has(m.hears(), "heartbeat")

        m.crash()
        m.sh("strata uninit --yes")
        self.assertNotIn(str(m.tree / "STRATA-FACTS.md"), m.settings.read_text())
        self.assertNotIn("STRATA_DIR", m.settings.read_text())

    def occurrence(self, m: Machine) -> str:
        """Adds a recurring task, and lets it come due once."""
        rule = m.sh("strata add brief --every yearly --for deploy --quiet")
        return m.sh(f"strata update {rule} --start-now").split()[0]

    @unittest.skipUnless(os.environ.get("STRATA_ETCD"), "needs etcd")
    def test_two_gateways_are_killed(self) -> None:
        box, pi = Machine(self, self.channel, 18700), Machine(self, self.channel, 18900)
        box.env["STRATA_ETCD"] = os.environ["STRATA_ETCD"]
        box.sh("strata init --name box && strata cluster start --address 127.0.0.1 --wait 150s")
        invitation = box.data("cluster invite pi --wait 150s")["invitation"]
        pi.sh(f"strata cluster join {invitation} --guest --address 127.0.0.2 --wait 150s")
        box.sh(LIST_MESSAGE)
        for m in box, pi:
            m.wire()
            m.boot()

        def takes_over(m: Machine) -> None:
            m.has(m.runs("strata next --wait 100s && echo claimed=$?"), "claimed=0")

        # Both are woken, and one gets the task. It is killed before the send.
        first = self.occurrence(box)
        for m in box, pi:
            m.has(m.hears(), "waiting for you: task")
        takes_over(box)
        pi.has(pi.runs("strata next; echo claimed=$?"), "claimed=5")
        box.crash()
        box.boot()
        takes_over(pi)
        pi.does(SEND)
        self.assertEqual(self.channel.briefs, 1)

        # After the report.
        pi.eventually(lambda: "committed" in pi.sh("strata op list --json"))
        pi.crash()
        pi.boot()
        box.hears()
        takes_over(box)
        box.has(box.does(SEND), "ALREADY DONE")
        self.assertEqual(self.channel.briefs, 1)

        # Between the send and the report.
        box.has(box.runs(f"strata done {first}"), "is done")
        self.occurrence(box)
        takes_over(box)
        self.channel.answers.clear()
        box.model.moves.put(SEND)
        box.eventually(lambda: self.channel.briefs == 2)
        box.crash()
        self.channel.answers.set()
        box.boot()
        pi.hears()
        takes_over(pi)
        pi.has(pi.does(SEND), "The same call was begun")
        box.hears()
        pi.eventually(lambda: "doubt" in pi.sh("strata pending || true"))
        self.assertEqual(self.channel.briefs, 2)


if __name__ == "__main__":
    unittest.main()
